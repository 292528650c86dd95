<?xml version="1.0" encoding="UTF-8"?>
<!-- Only fixes the versions of the libraries. The application runs from its source file. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.paxoskv</groupId>
  <artifactId>spring-boot-programs</artifactId>
  <version>0</version>
  <packaging>pom</packaging>
  <dependencies>
    <!-- Spring Cloud Bindings 2.0.4 does not load in Spring Boot 4.2. -->
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-data-redis</artifactId>
      <version>4.1.3</version>
    </dependency>
    <dependency>
      <groupId>org.springframework.cloud</groupId>
      <artifactId>spring-cloud-bindings</artifactId>
      <version>2.0.4</version>
    </dependency>
  </dependencies>
</project>
