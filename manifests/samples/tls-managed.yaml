# All ports use TLS, with a certificate that the operator issues and renews. Clients find ca.crt in the Secret
# sealed-service-binding. To add TLS to a running cluster, also set allowPlaintext: true until all clients use it.
apiVersion: paxoskv.dev/v1alpha1
kind: PaxosCluster
metadata:
  name: sealed
spec:
  tls:
    managed: true
