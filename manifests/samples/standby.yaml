# A standby of the cluster at east.example.com. That cluster has the same fields, with the hosts exchanged.
# "kubectl paxoskv standby pair" creates the Secret orders-peer. Create orders-password in both places.
apiVersion: paxoskv.dev/v1alpha1
kind: PaxosCluster
metadata:
  name: orders-standby
spec:
  tls:
    managed: true
  auth:
    secretName: orders-password
  standby:
    source:
      endpoints: ['east.example.com:9379']
      secretName: orders-peer
    access:
      hosts: [west.example.com]
      service:
        type: LoadBalancer
        loadBalancerSourceRanges: [10.1.0.0/16]
