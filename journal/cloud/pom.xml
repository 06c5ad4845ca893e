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
  <artifactId>vecraft-cloud</artifactId>
  <name>Vecraft: archives in clouds</name>
  <dependencies>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-archive</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId></dependency>
    <!-- Credentials of a workload identity. -->
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId></dependency>
    <!-- Profiles of single sign-on. -->
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sso</artifactId><scope>runtime</scope><exclusions>
      <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
      <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
      <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
    </exclusions></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>ssooidc</artifactId><scope>runtime</scope><exclusions>
      <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
      <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
      <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
    </exclusions></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId></dependency>
    <dependency><groupId>com.google.apis</groupId><artifactId>google-api-services-storage</artifactId></dependency>
    <dependency><groupId>com.google.auth</groupId><artifactId>google-auth-library-oauth2-http</artifactId></dependency>
    <!-- AzureTransport replaces a second Netty. The rest serves caches of tokens on desktops, with native code. -->
    <dependency><groupId>com.azure</groupId><artifactId>azure-storage-blob</artifactId><exclusions>
      <exclusion><groupId>com.azure</groupId><artifactId>azure-core-http-netty</artifactId></exclusion>
    </exclusions></dependency>
    <dependency><groupId>com.azure</groupId><artifactId>azure-identity</artifactId><exclusions>
      <exclusion><groupId>com.azure</groupId><artifactId>azure-core-http-netty</artifactId></exclusion>
      <exclusion><groupId>com.microsoft.azure</groupId><artifactId>msal4j-persistence-extension</artifactId></exclusion>
      <exclusion><groupId>net.java.dev.jna</groupId><artifactId>*</artifactId></exclusion>
    </exclusions></dependency>
  </dependencies>
  <profiles>
    <!-- A build without tests has no jar of them: the launcher's. -->
    <profile>
      <id>tests</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-archive</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
      <build>
        <plugins>
          <!-- The S3 server of the tests. It runs as a process, so its libraries stay off their class path. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>s3-server</id>
                <phase>generate-test-resources</phase>
                <goals><goal>copy</goal></goals>
                <configuration>
                  <outputDirectory>${project.build.directory}/tools</outputDirectory>
                  <artifactItems>
                    <artifactItem><groupId>org.gaul</groupId><artifactId>s3proxy</artifactId><version>4.1.0</version><classifier>jar-with-dependencies</classifier><destFileName>s3proxy.jar</destFileName></artifactItem>
                  </artifactItems>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
