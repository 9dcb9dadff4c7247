variable "region" {
  description = "A region with at least three zones."
  type        = string
}

variable "admin_cidrs" {
  description = "Networks that may reach the Kubernetes API."
  type        = list(string)
}

variable "name" {
  description = "Name of the Kubernetes cluster, and prefix of the other resources."
  type        = string
  default     = "codegraph"
}

variable "namespace" {
  description = "Namespace of the Helm release."
  type        = string
  default     = "codegraph"
}

variable "release" {
  description = "Name of the Helm release, which is also its service account's."
  type        = string
  default     = "codegraph"
}

variable "kubernetes_version" {
  description = "Default: 1.35 for a new cluster, else 1.34. Replicas are spread over zones from 1.35 on."
  type        = string
  default     = null
}

variable "volume_type" {
  description = "gp2 or gp3. Default: gp3 for a new cluster, else gp2."
  type        = string
  default     = null
  validation {
    condition     = contains(["gp2", "gp3"], coalesce(var.volume_type, "gp3"))
    error_message = "The volume type must be gp2 or gp3."
  }
}

variable "instance_type" {
  type    = string
  default = "m7i.xlarge"
}
