<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.github.rollcall</groupId>
    <artifactId>rollcall-parent</artifactId>
    <version>0.20.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>

  <!--
    This jar must contain the classes. An empty jar would have to name the modules and exclude their dependencies, and a script
    that also names a module would then lose that module's dependencies.
  -->
  <artifactId>rollcall</artifactId>
  <name>Rollcall</name>
  <description>The classes of all modules in one jar, for programs that choose the client libraries themselves.</description>

  <properties>
    <!-- The phase in which the modules' jars are merged. ./jbang packs the jars earlier, and sets this property. -->
    <rollcall.merge>prepare-package</rollcall.merge>
    <rollcall.sources>${project.build.directory}/sources</rollcall.sources>
  </properties>

  <dependencies>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-jdk14</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <!-- The next four are merged into this jar, together with the modules that they use. -->
    <dependency>
      <groupId>io.github.rollcall</groupId>
      <artifactId>rollcall-elb-presence</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.github.rollcall</groupId>
      <artifactId>rollcall-etcd-presence</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.github.rollcall</groupId>
      <artifactId>rollcall-install</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.github.rollcall</groupId>
      <artifactId>rollcall-scripting</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- The Javadoc needs this one, which those modules do not bring. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>ec2</artifactId>
      <optional>true</optional>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.8.1</version>
        <configuration>
          <includeGroupIds>io.github.rollcall</includeGroupIds>
          <excludes>META-INF/MANIFEST.MF,META-INF/maven/**</excludes>
          <overWriteReleases>true</overWriteReleases>
        </configuration>
        <executions>
          <execution>
            <id>classes</id>
            <phase>${rollcall.merge}</phase>
            <goals>
              <goal>unpack-dependencies</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.outputDirectory}</outputDirectory>
            </configuration>
          </execution>
        </executions>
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
    <!-- Builds reproducible jars of the sources and the Javadoc of all modules. ./jbang publish also uses the Javadoc. -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>sources</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>unpack-dependencies</goal>
                </goals>
                <configuration>
                  <classifier>sources</classifier>
                  <failOnMissingClassifierArtifact>true</failOnMissingClassifierArtifact>
                  <outputDirectory>${rollcall.sources}</outputDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-jar-plugin</artifactId>
            <executions>
              <execution>
                <id>sources</id>
                <goals>
                  <goal>jar</goal>
                </goals>
                <configuration>
                  <classifier>sources</classifier>
                  <classesDirectory>${rollcall.sources}</classesDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.11.2</version>
            <configuration>
              <sourcepath>${rollcall.sources}</sourcepath>
              <notimestamp>true</notimestamp>
              <doclint>all,-missing</doclint>
              <excludePackageNames>*.internal:*.internal.*</excludePackageNames>
              <!-- JDK 17 crashes while it writes the "use" pages for the methods of a hidden class. -->
              <use>false</use>
              <doctitle>Rollcall ${project.version}</doctitle>
              <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
              <!-- src/main/javadoc/overview.html explains the groups. -->
              <groups>
                <group>
                  <title>For scripts</title>
                  <packages>io.github.rollcall.script</packages>
                </group>
                <group>
                  <title>For tools of your own</title>
                  <packages>io.github.rollcall.aws:io.github.rollcall.ec2:io.github.rollcall.etcd:io.github.rollcall.lifecycle:io.github.rollcall.loadbalancer:io.github.rollcall.membership:io.github.rollcall.process:io.github.rollcall.tool</packages>
                </group>
                <group>
                  <title>Used by Rollcall&#8217;s own scripts</title>
                  <packages>io.github.rollcall.check:io.github.rollcall.clustercron:io.github.rollcall.containers:io.github.rollcall.elbpresence:io.github.rollcall.etcdcluster*:io.github.rollcall.install:io.github.rollcall.lbmanager*</packages>
                </group>
              </groups>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
