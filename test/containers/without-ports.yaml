# So that the test can run beside another cluster.
services:
  replica-0:
    ports: !reset []
  replica-1:
    ports: !reset []
  replica-2:
    ports: !reset []
