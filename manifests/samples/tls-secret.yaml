# All ports use TLS, with your own certificate. It must be valid for *.sealed-peers.<namespace>.svc and the
# Services, and allow both server and client authentication. Clients must present a certificate from the same CA.
# The gateways have their own certificate for sealed-gateway.<namespace>.svc, which allows the same two uses.
#
#   kubectl create secret generic sealed-certificate --from-file=tls.crt --from-file=tls.key --from-file=ca.crt
#   kubectl create secret tls sealed-gateway-certificate --cert=gateway.crt --key=gateway.key
apiVersion: paxoskv.dev/v1alpha1
kind: PaxosCluster
metadata:
  name: sealed
spec:
  tls:
    secretName: sealed-certificate
    clientAuthoritySecretName: sealed-certificate
  gateway:
    tlsSecretName: sealed-gateway-certificate
    clientCertificateSecretName: sealed-gateway-certificate
