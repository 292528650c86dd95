# Three replicas with 1Gi of memory and a volume of 10Gi each, a generated password, and a gateway on each node.
# Applications find the address and the password in the Secret minimal-service-binding.
apiVersion: paxoskv.dev/v1alpha1
kind: PaxosCluster
metadata:
  name: minimal
spec: {}
