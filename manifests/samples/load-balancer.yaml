# Clients outside Kubernetes connect through an internal load balancer of the cloud provider. If you trust
# the network, you can replace spec.tls with service.allowWithoutTls.
apiVersion: paxoskv.dev/v1alpha1
kind: PaxosCluster
metadata:
  name: outside
spec:
  tls:
    managed: true
  service:
    type: LoadBalancer
    external:
      host: kv.internal.example.com
    annotations:
      networking.gke.io/load-balancer-type: Internal
  networkPolicy:
    clients:
      - ipBlock:
          cidr: 10.0.0.0/8
