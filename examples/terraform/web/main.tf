# A group of nginx servers on Spot Instances behind an Application Load Balancer. elb-presence registers each instance,
# completes the launch hook when it is healthy, and drains it on a Spot notice or a scale-in.
# Download the user data from a release:
#
#   curl -fsSLO https://github.com/OWNER/REPO/releases/latest/download/elb-presence-hooks.yaml
#   terraform init
#   terraform apply -var image_id=ami-... -var vpc_id=vpc-... -var 'subnet_ids=["subnet-...", ...]' \
#     -var 'alarm_actions=["arn:aws:sns:..."]' -var 'security_group_ids=["sg-..."]'

terraform {
  required_version = ">= 1.3"
  required_providers {
    aws = {
      source  = "hashicorp/aws"
      version = ">= 5.30"
    }
  }
}

variable "name" {
  description = "The name of the group, the load balancer, the target group and the role."
  type        = string
  default     = "web"
}

variable "image_id" {
  description = "An image of Debian 12, Ubuntu 22.04, Amazon Linux 2023 or later, with cloud-init."
  type        = string
}

variable "instance_types" {
  description = "Use several types with the image's architecture, so that one Spot pool cannot take the whole group."
  type        = list(string)
  default     = ["t3.small", "t3a.small", "t3.medium"]
}

variable "vpc_id" {
  type = string
}

variable "subnet_ids" {
  description = "Subnets in at least two Availability Zones, for the instances and the internal load balancer."
  type        = list(string)
}

variable "security_group_ids" {
  description = "Allow TCP 80 from the clients and the load balancer, and outbound access to AWS, packages and your web server."
  type        = list(string)
}

variable "size" {
  type    = number
  default = 3
}

variable "user_data" {
  description = "The path of the published cloud-init file."
  type        = string
  default     = "elb-presence-hooks.yaml"
}

variable "alarm_actions" {
  description = "The ARNs of the SNS topics to notify if an instance stays out of service. If this is empty, no alarm is created."
  type        = list(string)
  default     = []
}

data "aws_partition" "current" {}

resource "aws_lb" "web" {
  name            = var.name
  internal        = true
  subnets         = var.subnet_ids
  security_groups = var.security_group_ids
}

resource "aws_lb_target_group" "web" {
  name     = var.name
  vpc_id   = var.vpc_id
  protocol = "HTTP"
  port     = 80

  # The termination hook waits for the whole delay, so it must be shorter than --drain-timeout (60s).
  deregistration_delay = 50

  health_check {
    interval          = 10
    healthy_threshold = 2
  }
}

resource "aws_lb_listener" "web" {
  load_balancer_arn = aws_lb.web.arn
  protocol          = "HTTP"
  port              = 80

  default_action {
    type             = "forward"
    target_group_arn = aws_lb_target_group.web.arn
  }
}

resource "aws_iam_role" "web" {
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

resource "aws_iam_role_policy" "elb_presence" {
  name = "elb-presence"
  role = aws_iam_role.web.id
  policy = templatefile("${path.module}/policy.json", {
    target_group_arn = aws_lb_target_group.web.arn
    group_arn        = "arn:${data.aws_partition.current.partition}:autoscaling:*:*:autoScalingGroup:*:autoScalingGroupName/${var.name}"
  })
}

resource "aws_iam_instance_profile" "web" {
  name = var.name
  role = aws_iam_role.web.name
}

resource "aws_launch_template" "web" {
  name                   = var.name
  image_id               = var.image_id
  vpc_security_group_ids = var.security_group_ids
  user_data              = base64encode(replace(file(var.user_data), "TARGET_GROUP=web", "TARGET_GROUP=${var.name}"))
  update_default_version = true

  iam_instance_profile {
    arn = aws_iam_instance_profile.web.arn
  }

  metadata_options {
    http_endpoint = "enabled"
    http_tokens   = "required"
  }
}

# The target group is not attached to the group, because elb-presence registers the instances.
resource "aws_autoscaling_group" "web" {
  name                = var.name
  vpc_zone_identifier = var.subnet_ids
  min_size            = var.size
  max_size            = var.size * 2
  desired_capacity    = var.size

  # Auto Scaling launches a replacement on a rebalance recommendation, and then scales the old instance in.
  capacity_rebalance = true

  # An instance becomes healthy only if a listener uses the target group, and needs its policy until it is terminated.
  depends_on = [aws_lb_listener.web, aws_iam_role_policy.elb_presence]

  mixed_instances_policy {
    instances_distribution {
      on_demand_percentage_above_base_capacity = 0
      spot_allocation_strategy                 = "price-capacity-optimized"
    }

    launch_template {
      launch_template_specification {
        launch_template_id = aws_launch_template.web.id
        version            = aws_launch_template.web.latest_version
      }

      dynamic "override" {
        for_each = var.instance_types
        content {
          instance_type = override.value
        }
      }
    }
  }

  # An instance that is not healthy within this time is replaced.
  initial_lifecycle_hook {
    name                 = "ready"
    lifecycle_transition = "autoscaling:EC2_INSTANCE_LAUNCHING"
    heartbeat_timeout    = 600
    default_result       = "ABANDON"
  }
  wait_for_capacity_timeout = "15m"

  # Heartbeats extend this timeout during the drain. It elapses only if elb-presence is not running.
  initial_lifecycle_hook {
    name                 = "drain"
    lifecycle_transition = "autoscaling:EC2_INSTANCE_TERMINATING"
    heartbeat_timeout    = 120
    default_result       = "CONTINUE"
  }

  # The launch hook proves that a new instance is in service, so no further warm-up is needed.
  instance_refresh {
    strategy = "Rolling"
    preferences {
      min_healthy_percentage = 100
      max_healthy_percentage = 150
      instance_warmup        = 0
    }
  }
}

# elb-presence deregisters an instance whose nginx stays down. UnHealthyHostCount does not count that instance, and the group
# does not replace it.
resource "aws_cloudwatch_metric_alarm" "healthy_hosts" {
  count = length(var.alarm_actions) > 0 ? 1 : 0

  alarm_name          = "rollcall-${var.name}-healthy-hosts"
  alarm_actions       = var.alarm_actions
  namespace           = "AWS/ApplicationELB"
  metric_name         = "HealthyHostCount"
  statistic           = "Maximum"
  comparison_operator = "LessThanThreshold"
  threshold           = aws_autoscaling_group.web.min_size

  dimensions = {
    LoadBalancer = aws_lb.web.arn_suffix
    TargetGroup  = aws_lb_target_group.web.arn_suffix
  }

  # A restart of all hosts ends within this time, because a host waits at most 11 minutes for its turn.
  period             = 60
  evaluation_periods = 15

  # A target group without registered targets reports no data.
  treat_missing_data = "breaching"
}

output "url" {
  value = "http://${aws_lb.web.dns_name}/"
}
