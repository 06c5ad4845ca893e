<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.vecraft</groupId>
    <artifactId>vecraft</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>vecraft-operator</artifactId>
  <name>Vecraft: operator</name>
  <description>Makes clusters and collections out of custom resources</description>

  <properties>
    <duplicate.classes.phase>validate</duplicate.classes.phase>
  </properties>

  <dependencies>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-crds</artifactId></dependency>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-control</artifactId></dependency>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-client</artifactId></dependency>
    <dependency><groupId>io.javaoperatorsdk</groupId><artifactId>operator-framework</artifactId><exclusions>
      <exclusion><groupId>io.fabric8</groupId><artifactId>kubernetes-httpclient-vertx</artifactId></exclusion>
    </exclusions></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-client</artifactId></dependency>
    <!-- Of the client's transports, only this one pings its connections. -->
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-httpclient-okhttp</artifactId><exclusions>
      <exclusion><groupId>org.jetbrains</groupId><artifactId>annotations</artifactId></exclusion>
    </exclusions></dependency>
    <dependency><groupId>com.cronutils</groupId><artifactId>cron-utils</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>simpleclient_common</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>simpleclient_hotspot</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>jul-to-slf4j</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>compile</scope></dependency>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-history</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.luaj</groupId><artifactId>luaj-jse</artifactId><scope>test</scope></dependency>
    <!-- Helm itself, as a native library; it logs through what tests log through. -->
    <dependency><groupId>com.marcnuri.helm-java</groupId><artifactId>helm-java</artifactId><scope>test</scope><exclusions>
      <exclusion><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId></exclusion>
    </exclusions></dependency>
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers-k3s</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <finalName>vecraft-operator</finalName>
    <plugins>
      <!-- target/dist/lib holds the program and all that it needs; the jar's manifest names the rest. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <outputDirectory>${project.build.directory}/dist/lib</outputDirectory>
          <!-- The manifest lists all dependencies, which change without any file of this module. -->
          <forceCreation>true</forceCreation>
          <archive>
            <manifest>
              <mainClass>io.vecraft.operator.Main</mainClass>
              <addClasspath>true</addClasspath>
              <useUniqueVersions>false</useUniqueVersions>
              <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
            </manifest>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>dist</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/dist/lib</outputDirectory>
              <overWriteSnapshots>true</overWriteSnapshots>
              <useBaseVersion>true</useBaseVersion>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
