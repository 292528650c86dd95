# Clients outside Kubernetes reach the gateways through an internal load balancer of the cloud provider. If
# you trust the network, you can replace spec.tls with gateway.externalService.allowWithoutTls.
apiVersion: paxoskv.dev/v1alpha1
kind: PaxosCluster
metadata:
  name: outside
spec:
  tls:
    managed: true
  gateway:
    externalService:
      host: kv.internal.example.com
      annotations:
        networking.gke.io/load-balancer-type: Internal
  networkPolicy:
    clients:
      - ipBlock:
          cidr: 10.0.0.0/8
