/** Creates AWS clients with the credentials, region, endpoints and proxies that the AWS CLI would use. */
package io.github.rollcall.aws;
