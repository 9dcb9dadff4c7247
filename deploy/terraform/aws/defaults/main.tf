# Defaults that would replace volumes or upgrade Kubernetes apply only to a new cluster.

variable "cluster_exists" {
  type = bool
}

# Remembers the first answer, since a new cluster exists from the second run on.
resource "terraform_data" "new_cluster" {
  input = !var.cluster_exists
  lifecycle {
    ignore_changes = [input]
  }
}

output "kubernetes_version" {
  value = terraform_data.new_cluster.input ? "1.35" : "1.34"
}

output "volume_type" {
  value = terraform_data.new_cluster.input ? "gp3" : "gp2"
}
