# An Auto Scaling group that runs an etcd cluster, with backups in S3. If all instances are lost, their replacements restore the
# newest backup. Download the user data from a release:
#
#   curl -fsSLO https://github.com/OWNER/REPO/releases/latest/download/etcd-in-group.yaml
#   terraform init
#   terraform apply -var image_id=ami-... -var 'subnet_ids=["subnet-...", ...]' -var 'security_group_ids=["sg-..."]'
#
# terraform destroy does not delete a bucket that contains backups.

terraform {
  required_version = ">= 1.3"
  required_providers {
    aws = {
      source  = "hashicorp/aws"
      version = ">= 5.0"
    }
  }
}

variable "name" {
  type    = string
  default = "etcd"
}

variable "image_id" {
  description = "Debian 12, Ubuntu 24.04, Amazon Linux 2023 from August 2026, or later, with cloud-init. A release has bundles for amd64 and arm64."
  type        = string
}

variable "instance_type" {
  type    = string
  default = "t3.small"
}

variable "subnet_ids" {
  description = "Subnets in three Availability Zones."
  type        = list(string)
}

variable "security_group_ids" {
  description = "Allow TCP 2379 and 2380 among the instances, 2379 from the clients, and 443 to AWS and to your web server."
  type        = list(string)
}

variable "size" {
  description = "The number of members."
  type        = number
  default     = 3

  validation {
    condition     = contains([1, 2, 3, 4, 5, 6], var.size)
    error_message = "The size must be 1 to 6: a new instance joins before an old one leaves, and the cluster has at most 7 members."
  }
}

variable "user_data" {
  description = "The published cloud-init file."
  type        = string
  default     = "etcd-in-group.yaml"
}

data "aws_partition" "current" {}

locals {
  backup_url = "s3://${aws_s3_bucket.backups.bucket}/etcd"
  # This enables the two backup settings that the user data has as comments.
  user_data = replace(replace(file(var.user_data), "#ROLLCALL_", "ROLLCALL_"), "s3://BUCKET/PREFIX", local.backup_url)
}

resource "aws_s3_bucket" "backups" {
  bucket_prefix = "${lower(var.name)}-backups-"
}

resource "aws_s3_bucket_public_access_block" "backups" {
  bucket                  = aws_s3_bucket.backups.id
  block_public_acls       = true
  block_public_policy     = true
  ignore_public_acls      = true
  restrict_public_buckets = true
}

# A deleted backup can be recovered for three days. The instances are not allowed to delete versions.
resource "aws_s3_bucket_versioning" "backups" {
  bucket = aws_s3_bucket.backups.id

  versioning_configuration {
    status = "Enabled"
  }
}

# Do not expire current objects. A group that finds no backups creates an empty cluster.
resource "aws_s3_bucket_lifecycle_configuration" "backups" {
  bucket     = aws_s3_bucket.backups.id
  depends_on = [aws_s3_bucket_versioning.backups]

  rule {
    id     = "clean-up"
    status = "Enabled"

    filter {
      prefix = "etcd/"
    }

    expiration {
      expired_object_delete_marker = true
    }

    noncurrent_version_expiration {
      noncurrent_days = 3
    }

    abort_incomplete_multipart_upload {
      days_after_initiation = 1
    }
  }
}

resource "aws_iam_role" "etcd" {
  name = var.name
  assume_role_policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Action    = "sts:AssumeRole"
      Principal = { Service = "ec2.amazonaws.com" }
    }]
  })
}

resource "aws_iam_role_policy" "etcd_aws_cluster" {
  name   = "etcd-aws-cluster"
  role   = aws_iam_role.etcd.id
  policy = file("${path.module}/../iam/etcd-aws-cluster.json")
}

resource "aws_iam_role_policy" "hooks" {
  name = "hooks"
  role = aws_iam_role.etcd.id
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect   = "Allow"
      Action   = ["autoscaling:CompleteLifecycleAction", "autoscaling:RecordLifecycleActionHeartbeat"]
      Resource = "arn:${data.aws_partition.current.partition}:autoscaling:*:*:autoScalingGroup:*:autoScalingGroupName/${var.name}"
      }, {
      Effect   = "Allow"
      Action   = "autoscaling:DescribeLifecycleHooks"
      Resource = "*"
    }]
  })
}

resource "aws_iam_role_policy" "backups" {
  name = "backups"
  role = aws_iam_role.etcd.id
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect   = "Allow"
      Action   = "s3:ListBucket"
      Resource = aws_s3_bucket.backups.arn
      }, {
      Effect   = "Allow"
      Action   = ["s3:PutObject", "s3:GetObject", "s3:DeleteObject", "s3:AbortMultipartUpload"]
      Resource = "${aws_s3_bucket.backups.arn}/etcd/*"
    }]
  })
}

resource "aws_iam_instance_profile" "etcd" {
  name = var.name
  role = aws_iam_role.etcd.name
}

resource "aws_launch_template" "etcd" {
  name                   = var.name
  image_id               = var.image_id
  instance_type          = var.instance_type
  vpc_security_group_ids = var.security_group_ids
  user_data              = base64encode(local.user_data)
  update_default_version = true

  iam_instance_profile {
    arn = aws_iam_instance_profile.etcd.arn
  }

  metadata_options {
    http_tokens = "required"
  }
}

resource "aws_autoscaling_group" "etcd" {
  name                = var.name
  vpc_zone_identifier = var.subnet_ids
  min_size            = var.size
  max_size            = var.size + 2
  desired_capacity    = var.size

  # When the group is destroyed, its instances need these policies to take the final backup and complete the hook.
  depends_on = [aws_iam_role_policy.etcd_aws_cluster, aws_iam_role_policy.hooks, aws_iam_role_policy.backups]

  launch_template {
    id      = aws_launch_template.etcd.id
    version = aws_launch_template.etcd.latest_version
  }

  # No old member is replaced before the new one has joined. A first cluster starts when all its instances have booted.
  initial_lifecycle_hook {
    name                 = "join"
    lifecycle_transition = "autoscaling:EC2_INSTANCE_LAUNCHING"
    heartbeat_timeout    = 1800
    default_result       = "ABANDON"
  }
  wait_for_capacity_timeout = "30m"

  # etcd-watch extends this timeout with heartbeats. If it expires, the instance is terminated and another node removes its member.
  initial_lifecycle_hook {
    name                 = "leave"
    lifecycle_transition = "autoscaling:EC2_INSTANCE_TERMINATING"
    heartbeat_timeout    = 300
    default_result       = "CONTINUE"
  }

  # Instances are replaced one at a time. The maximum percentage allows no more than one extra instance at any size.
  # If a refresh fails, the old members stay. Apply the old image again, because replacements would still get the new one.
  # auto_rollback would not help: the provider changes the group's template version before it starts the refresh.
  instance_refresh {
    strategy = "Rolling"
    preferences {
      min_healthy_percentage = 100
      max_healthy_percentage = 100 + floor(100 / var.size)
      instance_warmup        = 300
    }
  }
}

output "group" {
  description = "For etcd-aws-cluster --client --asg NAME."
  value       = aws_autoscaling_group.etcd.name
}

output "backup_url" {
  description = "For etcd-aws-cluster --list-backups --backup-url URL."
  value       = local.backup_url
}
