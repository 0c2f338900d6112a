<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.github.rollcall</groupId>
    <artifactId>rollcall-lib</artifactId>
    <version>0.22.0</version>
  </parent>

  <artifactId>rollcall-command</artifactId>
  <name>Rollcall command</name>
  <description>The command rollcall.</description>

  <dependencies>
    <dependency>
      <groupId>io.github.rollcall</groupId>
      <artifactId>rollcall-maintenance</artifactId>
    </dependency>
    <dependency>
      <groupId>io.github.rollcall</groupId>
      <artifactId>rollcall-lbmanager</artifactId>
    </dependency>
    <dependency>
      <groupId>io.github.rollcall</groupId>
      <artifactId>rollcall-clustercron</artifactId>
    </dependency>
    <dependency>
      <groupId>io.github.rollcall</groupId>
      <artifactId>rollcall-etcd-aws-cluster</artifactId>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>elasticloadbalancingv2</artifactId>
    </dependency>
    <!-- This client is older. It comes second, so that Maven does not choose its version of the SDK's core. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>elasticloadbalancing</artifactId>
    </dependency>
  </dependencies>
</project>
