run "existing_cluster" {
  command = plan
  variables {
    cluster_exists = true
  }
  assert {
    condition     = output.kubernetes_version == "1.34" && output.volume_type == "gp2"
    error_message = "An existing cluster must keep its defaults."
  }
}

run "first_plan" {
  command = plan
  variables {
    cluster_exists = false
  }
  assert {
    condition     = output.kubernetes_version == "1.35" && output.volume_type == "gp3"
    error_message = "The defaults of a new cluster must be known before it is created."
  }
}

run "first_apply" {
  command = apply
  variables {
    cluster_exists = false
  }
  assert {
    condition     = output.kubernetes_version == "1.35" && output.volume_type == "gp3"
    error_message = "A new cluster must get the current defaults."
  }
}

run "second_plan" {
  command = plan
  variables {
    cluster_exists = true
  }
  assert {
    condition     = output.kubernetes_version == "1.35" && output.volume_type == "gp3"
    error_message = "A new cluster must keep its defaults once it exists."
  }
}
