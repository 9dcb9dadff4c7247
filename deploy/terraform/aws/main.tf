# An EKS cluster in three zones, a backup bucket, and a role for the nodes' service account.

terraform {
  required_version = ">= 1.6"
  required_providers {
    aws = { source = "hashicorp/aws", version = "~> 6.0" }
  }
}

provider "aws" {
  region = var.region
}

data "aws_availability_zones" "available" {
  state = "available"
  filter {
    name   = "opt-in-status"
    values = ["opt-in-not-required"]
  }
}

data "aws_eks_clusters" "existing" {}

module "defaults" {
  source         = "./defaults"
  cluster_exists = contains(data.aws_eks_clusters.existing.names, var.name)
}

locals {
  gp3 = coalesce(var.volume_type, module.defaults.volume_type) == "gp3"
}

module "vpc" {
  source  = "terraform-aws-modules/vpc/aws"
  version = "~> 6.0"

  name                = var.name
  cidr                = "10.0.0.0/16"
  azs                 = slice(data.aws_availability_zones.available.names, 0, 3)
  private_subnets     = ["10.0.0.0/20", "10.0.16.0/20", "10.0.32.0/20"]
  public_subnets      = ["10.0.48.0/24", "10.0.49.0/24", "10.0.50.0/24"]
  enable_nat_gateway  = true
  private_subnet_tags = { "kubernetes.io/role/internal-elb" = "1" }
}

module "eks" {
  source  = "terraform-aws-modules/eks/aws"
  version = "~> 21.0"

  name                                     = var.name
  kubernetes_version                       = coalesce(var.kubernetes_version, module.defaults.kubernetes_version)
  vpc_id                                   = module.vpc.vpc_id
  subnet_ids                               = module.vpc.private_subnets
  endpoint_public_access                   = true
  endpoint_public_access_cidrs             = var.admin_cidrs
  enable_cluster_creator_admin_permissions = true

  addons = {
    coredns    = {}
    kube-proxy = {}
    vpc-cni = {
      before_compute       = true
      configuration_values = jsonencode({ enableNetworkPolicy = "true" })
    }
    aws-ebs-csi-driver = {
      service_account_role_arn = aws_iam_role.pod["volumes"].arn
      # EKS has only a gp2 class. This adds ebs-csi-default-sc, which is gp3.
      configuration_values = local.gp3 ? jsonencode({ defaultStorageClass = { enabled = true } }) : null
    }
  }

  # A volume cannot leave its zone, so each zone has its own group.
  eks_managed_node_groups = {
    for i in range(3) : "zone-${i}" => {
      subnet_ids     = [module.vpc.private_subnets[i]]
      instance_types = [var.instance_type]
      min_size       = 1
      desired_size   = 1
      max_size       = 3
    }
  }

  node_security_group_additional_rules = {
    gossip = {
      description = "Gossip between codegraph nodes; the module opens only TCP"
      type        = "ingress"
      protocol    = "udp"
      from_port   = 7602
      to_port     = 7602
      self        = true
    }
    ops = {
      description                   = "cgctl upgrade reads metrics through the API server"
      type                          = "ingress"
      protocol                      = "tcp"
      from_port                     = 7603
      to_port                       = 7603
      source_cluster_security_group = true
    }
  }
}

resource "aws_iam_role" "pod" {
  for_each = {
    nodes   = "${var.namespace}:${var.release}"
    volumes = "kube-system:ebs-csi-controller-sa"
  }

  name = "${var.name}-${each.key}"
  assume_role_policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Action    = "sts:AssumeRoleWithWebIdentity"
      Principal = { Federated = module.eks.oidc_provider_arn }
      Condition = { StringEquals = {
        "${module.eks.oidc_provider}:sub" = "system:serviceaccount:${each.value}"
        "${module.eks.oidc_provider}:aud" = "sts.amazonaws.com"
      } }
    }]
  })
}

resource "aws_iam_role_policy_attachment" "volumes" {
  role       = aws_iam_role.pod["volumes"].name
  policy_arn = "arn:aws:iam::aws:policy/service-role/AmazonEBSCSIDriverPolicy"
}

resource "aws_iam_role_policy" "backups" {
  role = aws_iam_role.pod["nodes"].name
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [
      {
        Effect   = "Allow"
        Action   = ["s3:ListBucket", "s3:GetBucketLocation"]
        Resource = aws_s3_bucket.backups.arn
      },
      {
        Effect   = "Allow"
        Action   = ["s3:GetObject", "s3:PutObject", "s3:DeleteObject", "s3:AbortMultipartUpload"]
        Resource = "${aws_s3_bucket.backups.arn}/*"
      },
      {
        Effect   = "Allow"
        Action   = ["kms:Decrypt", "kms:GenerateDataKey"]
        Resource = aws_kms_key.backups.arn
      },
    ]
  })
}

resource "aws_kms_key" "backups" {
  description         = "Backups of ${var.name}"
  enable_key_rotation = true
}

resource "aws_s3_bucket" "backups" {
  bucket_prefix = "${var.name}-backups-"
}

resource "aws_s3_bucket_versioning" "backups" {
  bucket = aws_s3_bucket.backups.id
  versioning_configuration {
    status = "Enabled"
  }
}

resource "aws_s3_bucket_server_side_encryption_configuration" "backups" {
  bucket = aws_s3_bucket.backups.id
  rule {
    bucket_key_enabled = true
    apply_server_side_encryption_by_default {
      sse_algorithm     = "aws:kms"
      kms_master_key_id = aws_kms_key.backups.arn
    }
  }
}

resource "aws_s3_bucket_public_access_block" "backups" {
  bucket                  = aws_s3_bucket.backups.id
  block_public_acls       = true
  block_public_policy     = true
  ignore_public_acls      = true
  restrict_public_buckets = true
}

resource "aws_s3_bucket_lifecycle_configuration" "backups" {
  bucket = aws_s3_bucket_versioning.backups.id
  rule {
    id     = "expire-deleted"
    status = "Enabled"
    filter {}
    noncurrent_version_expiration {
      noncurrent_days = 30
    }
    abort_incomplete_multipart_upload {
      days_after_initiation = 7
    }
  }
}

output "helm_values" {
  description = "Values for the chart."
  value = yamlencode({
    storage        = { className = local.gp3 ? "ebs-csi-default-sc" : "gp2" }
    backup         = { location = "s3://${aws_s3_bucket.backups.id}/${var.release}?region=${var.region}" }
    serviceAccount = { annotations = { "eks.amazonaws.com/role-arn" = aws_iam_role.pod["nodes"].arn } }
  })
}
