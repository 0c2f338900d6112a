<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.github.rollcall</groupId>
    <artifactId>rollcall-parent</artifactId>
    <version>0.22.0</version>
  </parent>

  <artifactId>rollcall-lib</artifactId>
  <packaging>pom</packaging>
  <name>Rollcall modules</name>
  <description>The list of the modules, and how they are compiled.</description>

  <!-- ./jbang and the tests read this list. An artifact is "rollcall-" and its folder's last name, except for rollcall itself. -->
  <modules>
    <module>core</module>
    <module>shared/aws</module>
    <module>shared/loadbalancer</module>
    <module>shared/etcd</module>
    <module>shared/membership</module>
    <module>shared/maintenance</module>
    <module>tools/elb-presence</module>
    <module>tools/clustercron</module>
    <module>tools/lbmanager</module>
    <module>tools/etcd-presence</module>
    <module>tools/etcd-aws-cluster</module>
    <module>install</module>
    <module>scripting</module>
    <module>command</module>
    <module>merged/rollcall</module>
    <module>merged/all</module>
  </modules>

  <dependencies>
    <!-- Every module names it, because Maven would otherwise choose the older version that the AWS SDK requests. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- Otherwise javac searches every dependency for annotation processors. -->
          <proc>none</proc>
          <compilerArgs>
            <arg>-Xlint:all,-processing</arg>
            <!-- The default concatenation generates classes at run time, which slows down a start without a class archive. -->
            <arg>-XDstringConcat=inline</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Implementation-Version>${project.version}+${rollcall.commit}</Implementation-Version>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Maven Central requires sources and Javadoc beside every jar. The artifact rollcall has the Javadoc of all modules. -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.5.0</version>
            <executions>
              <execution>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-jar-plugin</artifactId>
            <executions>
              <execution>
                <id>empty-javadoc</id>
                <goals>
                  <goal>jar</goal>
                </goals>
                <configuration>
                  <classifier>javadoc</classifier>
                  <classesDirectory>${project.build.directory}/no-javadoc</classesDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
