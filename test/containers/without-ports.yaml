# So that the test can run beside another cluster.
services:
  gateway:
    ports: !override ['127.0.0.1::6379']
  replica-0:
    ports: !reset []
  replica-1:
    ports: !reset []
  replica-2:
    ports: !reset []
