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
  <artifactId>vecraft-mcp</artifactId>
  <name>Vecraft: the endpoint for agents</name>
  <dependencies>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-edge</artifactId></dependency>
    <dependency><groupId>io.modelcontextprotocol.sdk</groupId><artifactId>mcp-core</artifactId></dependency>
    <dependency><groupId>io.modelcontextprotocol.sdk</groupId><artifactId>mcp-json-jackson2</artifactId><exclusions>
      <!-- The tools check their arguments themselves. -->
      <exclusion><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId></exclusion>
    </exclusions></dependency>
  </dependencies>
</project>
