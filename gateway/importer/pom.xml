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
  <artifactId>vecraft-importer</artifactId>
  <name>Vecraft: the import of files and tables</name>
  <dependencies>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-client</artifactId></dependency>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-common</artifactId></dependency>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-index</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>de.siegmar</groupId><artifactId>fastcsv</artifactId></dependency>
    <dependency><groupId>org.dhatim</groupId><artifactId>fastexcel-reader</artifactId></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>simpleclient_common</artifactId></dependency>
    <!-- Reads Parquet; the four after it decompress what pandas, Spark and Polars write. -->
    <dependency><groupId>dev.hardwood</groupId><artifactId>hardwood-core</artifactId></dependency>
    <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId></dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></dependency>
    <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>com.aayushatharva.brotli4j</groupId><artifactId>brotli4j</artifactId><scope>runtime</scope></dependency>
    <!-- It brings only the library of the machine that builds, and an image may be for another one. -->
    <dependency><groupId>com.aayushatharva.brotli4j</groupId><artifactId>native-linux-aarch64</artifactId><version>${brotli4j.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>com.aayushatharva.brotli4j</groupId><artifactId>native-linux-x86_64</artifactId><version>${brotli4j.version}</version><scope>runtime</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- The tests of the command line use FakeServer too. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions><execution><goals><goal>test-jar</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
