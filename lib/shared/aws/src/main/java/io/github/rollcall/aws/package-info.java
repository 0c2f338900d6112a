/**
 * Creates AWS clients with the credentials, region, endpoints and proxies that the AWS CLI would use.
 *
 * <p>Safety rules, with their classes and tests:
 *
 * <ul>
 *   <li>Where and how backups and jobs are written in S3: {@code S3Location}, {@code PrefixGuard}, {@code S3Options}. Tested by
 *       {@code S3BackupStoreTest}, {@code S3StoreTest}.
 *   <li>Which failures of AWS are transient, and which responses are not from AWS: {@code AwsErrors}, {@code AnswerCheck}.
 *       Tested by {@code AwsErrorsTest}, {@code AwsClientsTest}.
 *   <li>Every call to a quiet peer ends: {@code ClientFactory}, {@code WatchedUpload}. Tested by {@code QuietAwsTest}.
 *   <li>An incomplete response of Auto Scaling is unknown: {@code AutoScalingReader}. Tested by {@code AutoScalingReaderTest}.
 *   <li>A source of credentials that fails is not replaced by another: {@code CredentialChain}. Tested by
 *       {@code CredentialsTest}.
 *   <li>AWS's files and settings are read as boto3 reads them: {@code AwsFiles}, {@code ExpandedPath},
 *       {@code AwsConfiguration}. Tested by {@code AwsFilesTest}, {@code BotoAgreementTest}.
 * </ul>
 */
package io.github.rollcall.aws;
