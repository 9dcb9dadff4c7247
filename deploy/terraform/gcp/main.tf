# A regional GKE cluster with private nodes, and a backup bucket. The S3 API of Cloud Storage does
# not accept workload identity, so the pods mount the bucket and back up to a directory.

terraform {
  required_version = ">= 1.6"
  required_providers {
    google = { source = "hashicorp/google", version = "~> 7.0" }
  }
}

provider "google" {
  project = var.project
  region  = var.region
}

data "google_project" "this" {}

data "google_storage_project_service_account" "this" {}

resource "google_compute_network" "this" {
  name                    = var.name
  auto_create_subnetworks = false
}

resource "google_compute_subnetwork" "this" {
  name                     = var.name
  network                  = google_compute_network.this.id
  ip_cidr_range            = "10.0.0.0/20"
  private_ip_google_access = true
}

resource "google_compute_router" "this" {
  name    = var.name
  network = google_compute_network.this.id
}

resource "google_compute_router_nat" "this" {
  name                               = var.name
  router                             = google_compute_router.this.name
  nat_ip_allocate_option             = "AUTO_ONLY"
  source_subnetwork_ip_ranges_to_nat = "ALL_SUBNETWORKS_ALL_IP_RANGES"
}

resource "google_container_cluster" "this" {
  name                     = var.name
  location                 = var.region
  network                  = google_compute_network.this.id
  subnetwork               = google_compute_subnetwork.this.id
  datapath_provider        = "ADVANCED_DATAPATH" # enforces NetworkPolicies
  remove_default_node_pool = true
  initial_node_count       = 1

  ip_allocation_policy {}
  private_cluster_config {
    enable_private_nodes = true
  }
  workload_identity_config {
    workload_pool = "${var.project}.svc.id.goog"
  }
  addons_config {
    gcs_fuse_csi_driver_config {
      enabled = true
    }
  }
  master_authorized_networks_config {
    dynamic "cidr_blocks" {
      for_each = var.admin_cidrs
      content {
        cidr_block = cidr_blocks.value
      }
    }
  }
}

resource "google_service_account" "machines" {
  account_id = "${var.name}-machines"
}

resource "google_project_iam_member" "machines" {
  for_each = toset(["roles/container.defaultNodeServiceAccount", "roles/artifactregistry.reader"])

  project = var.project
  role    = each.value
  member  = google_service_account.machines.member
}

resource "google_container_node_pool" "this" {
  name       = var.name
  cluster    = google_container_cluster.this.id
  node_count = 1 # in each zone

  node_config {
    machine_type    = var.machine_type
    service_account = google_service_account.machines.email
    oauth_scopes    = ["https://www.googleapis.com/auth/cloud-platform"]
    workload_metadata_config {
      mode = "GKE_METADATA"
    }
  }
}

resource "google_kms_key_ring" "this" {
  name     = var.name
  location = var.region
}

resource "google_kms_crypto_key" "backups" {
  name            = "backups"
  key_ring        = google_kms_key_ring.this.id
  rotation_period = "7776000s"
}

resource "google_kms_crypto_key_iam_member" "storage" {
  crypto_key_id = google_kms_crypto_key.backups.id
  role          = "roles/cloudkms.cryptoKeyEncrypterDecrypter"
  member        = data.google_storage_project_service_account.this.member
}

resource "google_storage_bucket" "backups" {
  name                        = "${var.project}-${var.name}-backups"
  location                    = var.region
  uniform_bucket_level_access = true
  public_access_prevention    = "enforced"
  depends_on                  = [google_kms_crypto_key_iam_member.storage]

  versioning {
    enabled = true
  }
  encryption {
    default_kms_key_name = google_kms_crypto_key.backups.id
  }
  lifecycle_rule {
    condition {
      days_since_noncurrent_time = 30
    }
    action {
      type = "Delete"
    }
  }
}

resource "google_storage_bucket_iam_member" "nodes" {
  bucket = google_storage_bucket.backups.name
  role   = "roles/storage.objectUser"
  member = join("/", [
    "principal://iam.googleapis.com/projects/${data.google_project.this.number}/locations/global",
    "workloadIdentityPools/${google_container_cluster.this.workload_identity_config[0].workload_pool}",
    "subject/ns/${var.namespace}/sa/${var.release}",
  ])
}

output "helm_values" {
  description = "Values for the chart."
  value = yamlencode({
    storage           = { className = "premium-rwo" }
    backup            = { location = "file:///backups" }
    podAnnotations    = { "gke-gcsfuse/volumes" = "true" }
    extraVolumeMounts = [{ name = "backups", mountPath = "/backups" }]
    extraVolumes = [{
      name = "backups"
      csi = {
        driver = "gcsfuse.csi.storage.gke.io"
        volumeAttributes = {
          bucketName   = google_storage_bucket.backups.name
          mountOptions = "implicit-dirs,uid=65532,gid=65532,metadata-cache:ttl-secs:0,metadata-cache:negative-ttl-secs:0"
        }
      }
    }]
  })
}
