variable "project" {
  type = string
}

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

variable "machine_type" {
  type    = string
  default = "n2-standard-4"
}
