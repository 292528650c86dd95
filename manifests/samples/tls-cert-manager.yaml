# All ports use TLS, with certificates that cert-manager issues and renews. The issuer must provide ca.crt.
apiVersion: paxoskv.dev/v1alpha1
kind: PaxosCluster
metadata:
  name: sealed
spec:
  tls:
    certManager:
      issuerRef:
        name: house-authority
        kind: ClusterIssuer
