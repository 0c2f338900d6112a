# An Auto Scaling group that runs an etcd cluster, with backups in S3. If all instances are lost, their replacements restore the
# newest backup. Download this template from a release, which fills in the URL and the digest:
#
#   curl -fsSLO https://github.com/OWNER/REPO/releases/latest/download/cloudformation-etcd-in-group.yaml
#   aws cloudformation deploy --template-file cloudformation-etcd-in-group.yaml --stack-name etcd --capabilities CAPABILITY_IAM \
#     --parameter-overrides ImageId=ami-... SubnetIds=subnet-...,subnet-... SecurityGroupIds=sg-...
AWSTemplateFormatVersion: '2010-09-09'
Description: An etcd cluster in an Auto Scaling group, managed by Rollcall's etcd-aws-cluster

Parameters:
  ImageId:
    Type: AWS::EC2::Image::Id
    Description: Debian 12, Ubuntu 24.04, Amazon Linux 2023 from August 2026, or later
  InstanceType:
    Type: String
    Default: t3.small
  SubnetIds:
    Type: List<AWS::EC2::Subnet::Id>
    Description: Subnets in three Availability Zones
  SecurityGroupIds:
    Type: List<AWS::EC2::SecurityGroup::Id>
    Description: Allow TCP 2379 and 2380 among the instances, 2379 from the clients, and 443 to AWS and to your web server
  Size:
    Description: At most 6, because a new instance joins before an old one leaves, and the cluster has at most 7 members
    Type: Number
    Default: 3
    MinValue: 1
    MaxValue: 6
  MaxSize:
    Description: Greater than Size, so that a rolling update can launch an instance before it terminates one
    Type: Number
    Default: 7
    MinValue: 2
  ExistingBucket:
    Description: The backup bucket of an earlier stack, to restore its data. That stack must no longer run. If this is empty, a new bucket is created.
    Type: String
    Default: ''

# Rules cannot compare numbers, so each size has its own rule.
Rules:
  RoomAbove2:
    RuleCondition: !Equals [!Ref Size, '2']
    Assertions:
      - Assert: !Not [!Contains [['2'], !Ref MaxSize]]
        AssertDescription: MaxSize must be greater than Size
  RoomAbove3:
    RuleCondition: !Equals [!Ref Size, '3']
    Assertions:
      - Assert: !Not [!Contains [['2', '3'], !Ref MaxSize]]
        AssertDescription: MaxSize must be greater than Size
  RoomAbove4:
    RuleCondition: !Equals [!Ref Size, '4']
    Assertions:
      - Assert: !Not [!Contains [['2', '3', '4'], !Ref MaxSize]]
        AssertDescription: MaxSize must be greater than Size
  RoomAbove5:
    RuleCondition: !Equals [!Ref Size, '5']
    Assertions:
      - Assert: !Not [!Contains [['2', '3', '4', '5'], !Ref MaxSize]]
        AssertDescription: MaxSize must be greater than Size
  RoomAbove6:
    RuleCondition: !Equals [!Ref Size, '6']
    Assertions:
      - Assert: !Not [!Contains [['2', '3', '4', '5', '6'], !Ref MaxSize]]
        AssertDescription: MaxSize must be greater than Size

Conditions:
  CreatesBucket: !Equals [!Ref ExistingBucket, '']

Resources:
  Backups:
    Type: AWS::S3::Bucket
    Condition: CreatesBucket
    # The backups outlive the stack.
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      PublicAccessBlockConfiguration:
        BlockPublicAcls: true
        BlockPublicPolicy: true
        IgnorePublicAcls: true
        RestrictPublicBuckets: true
      # A deleted backup can be recovered for three days. The instances are not allowed to delete versions.
      VersioningConfiguration:
        Status: Enabled
      # Do not expire current objects. A group that finds no backups creates an empty cluster.
      LifecycleConfiguration:
        Rules:
          - Status: Enabled
            ExpiredObjectDeleteMarker: true
            NoncurrentVersionExpiration:
              NoncurrentDays: 3
            AbortIncompleteMultipartUpload:
              DaysAfterInitiation: 1
  Role:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument:
        Version: '2012-10-17'
        Statement:
          - Effect: Allow
            Action: sts:AssumeRole
            Principal:
              Service: ec2.amazonaws.com
      Policies:
        - PolicyName: etcd-aws-cluster
          PolicyDocument:
            Version: '2012-10-17'
            Statement:
              # examples/iam/etcd-aws-cluster.json and examples/iam/lifecycle-hooks.json
              - Effect: Allow
                Action:
                  - autoscaling:DescribeAutoScalingInstances
                  - autoscaling:DescribeAutoScalingGroups
                  - autoscaling:DescribeLifecycleHooks
                  - ec2:DescribeInstances
                Resource: '*'
              - Effect: Allow
                Action:
                  - autoscaling:CompleteLifecycleAction
                  - autoscaling:RecordLifecycleActionHeartbeat
                Resource: !Sub arn:${AWS::Partition}:autoscaling:${AWS::Region}:${AWS::AccountId}:autoScalingGroup:*:autoScalingGroupName/${AWS::StackName}
              # examples/iam/etcd-backups.json
              - Effect: Allow
                Action: s3:ListBucket
                Resource: !Sub
                  - arn:${AWS::Partition}:s3:::${Bucket}
                  - Bucket: !If [CreatesBucket, !Ref Backups, !Ref ExistingBucket]
              - Effect: Allow
                Action:
                  - s3:PutObject
                  - s3:GetObject
                  - s3:DeleteObject
                  - s3:AbortMultipartUpload
                Resource: !Sub
                  - arn:${AWS::Partition}:s3:::${Bucket}/etcd/*
                  - Bucket: !If [CreatesBucket, !Ref Backups, !Ref ExistingBucket]
  Profile:
    Type: AWS::IAM::InstanceProfile
    Properties:
      Roles:
        - !Ref Role
  Template:
    Type: AWS::EC2::LaunchTemplate
    Properties:
      LaunchTemplateData:
        ImageId: !Ref ImageId
        InstanceType: !Ref InstanceType
        SecurityGroupIds: !Ref SecurityGroupIds
        IamInstanceProfile:
          Arn: !GetAtt Profile.Arn
        MetadataOptions:
          HttpTokens: required
        UserData:
          Fn::Base64:
            Fn::Sub:
              - |
                #cloud-config
                # Makes an instance of an Auto Scaling group a member of the group's etcd cluster.
                # The instance's role needs the policies examples/iam/etcd-aws-cluster.json, examples/iam/etcd-backups.json and
                # examples/iam/lifecycle-hooks.json. The security group must allow ports 2379 and 2380 between the instances.
                # In Rollcall's repository, examples/terraform and examples/cloudformation set all of this up.
                # It is written for Debian 12, Ubuntu 24.04, Amazon Linux 2023 and later. On Amazon Linux, etcd comes from
                # the SPAL repository, and needs an image from August 2026 or later.
                # Use the copy in a release or publication, which has the URL and the installer's digest.
                write_files:
                  - path: /etc/default/etcd-in-group
                    permissions: '0600'
                    append: true
                    content: |
                      # The hook "join" holds a launch until the member is serving. The hook "leave" holds a termination until it has left.
                      # The group needs both hooks. See docs/etcd-aws-cluster-runbook.md#adding-the-lifecycle-hooks
                      ROLLCALL_WATCH_OPTIONS="--launch-hook join --termination-hook leave"
                      # If enabled, these two lines take backups, and restore the newest one after all instances are lost.
                      ROLLCALL_BACKUP_URL=s3://${Bucket}/etcd
                      ROLLCALL_START_OPTIONS="--restore latest"
                  # cloud-init runs this script before runcmd, and again at each boot until the script succeeds and deletes itself.
                  - path: /var/lib/cloud/scripts/per-boot/rollcall-etcd-aws-cluster
                    permissions: '0755'
                    content: |
                      #!/bin/sh -e
                      url=https://rollcall.example.com digest=INSTALLER_SHA256 installer=$url/INSTALLER_FILE
                      curl -fsSL -m 30 --retry 30 --retry-delay 10 --retry-all-errors -o /run/rollcall.sh $installer ||
                        { echo "cannot download $installer" >&2; exit 69; }
                      echo "$digest  /run/rollcall.sh" | sha256sum -c
                      sh /run/rollcall.sh --url $url etcd-aws-cluster --package etcd --start etcd-in-group --start etcd-watch
                      rm "$0"
              - Bucket: !If [CreatesBucket, !Ref Backups, !Ref ExistingBucket]
  Group:
    Type: AWS::AutoScaling::AutoScalingGroup
    # Instances are replaced one at a time. A new member joins before the next old one leaves.
    UpdatePolicy:
      AutoScalingRollingUpdate:
        MaxBatchSize: 1
        MinInstancesInService: !Ref Size
        PauseTime: PT5M
        # These processes could terminate a second instance during the update.
        SuspendProcesses:
          - HealthCheck
          - ReplaceUnhealthy
          - AZRebalance
          - AlarmNotification
          - ScheduledActions
          - InstanceRefresh
    Properties:
      AutoScalingGroupName: !Ref AWS::StackName
      VPCZoneIdentifier: !Ref SubnetIds
      MinSize: !Ref Size
      DesiredCapacity: !Ref Size
      MaxSize: !Ref MaxSize
      LaunchTemplate:
        LaunchTemplateId: !Ref Template
        Version: !GetAtt Template.LatestVersionNumber
      LifecycleHookSpecificationList:
        # No old member is replaced before the new one has joined. A first cluster starts when all its instances have booted.
        - LifecycleHookName: join
          LifecycleTransition: autoscaling:EC2_INSTANCE_LAUNCHING
          HeartbeatTimeout: 1800
          DefaultResult: ABANDON
        # etcd-watch extends this timeout with heartbeats. If it expires, the instance is terminated and another node removes its member.
        - LifecycleHookName: leave
          LifecycleTransition: autoscaling:EC2_INSTANCE_TERMINATING
          HeartbeatTimeout: 300
          DefaultResult: CONTINUE

Outputs:
  Group:
    Description: For etcd-aws-cluster --client --asg NAME
    Value: !Ref Group
  BackupUrl:
    Description: For etcd-aws-cluster --list-backups --backup-url URL
    Value: !Sub
      - s3://${Bucket}/etcd
      - Bucket: !If [CreatesBucket, !Ref Backups, !Ref ExistingBucket]
