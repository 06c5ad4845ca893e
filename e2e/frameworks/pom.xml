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
  <artifactId>vecraft-frameworks</artifactId>
  <name>Vecraft: Java frameworks on Qdrant's API</name>
  <description>Tests only: the published stores of LangChain4j and Spring AI against a server</description>
  <properties>
    <!-- The frameworks disagree about versions of their libraries, none of which is shipped. -->
    <enforcer.skip>true</enforcer.skip>
  </properties>
  <dependencies>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-program</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.langchain4j</groupId><artifactId>langchain4j-qdrant</artifactId><version>1.24.0-beta34</version><scope>test</scope></dependency>
    <dependency><groupId>org.springframework.ai</groupId><artifactId>spring-ai-qdrant-store</artifactId><version>2.1.0</version><scope>test</scope></dependency>
  </dependencies>
</project>
