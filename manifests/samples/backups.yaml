# Nightly backups to S3 and a continuous log archive, to restore any point in time in the last seven days.
#
#   kubectl create secret generic s3-keys --from-literal=AWS_ACCESS_KEY_ID=... --from-literal=AWS_SECRET_ACCESS_KEY=...
apiVersion: paxoskv.dev/v1alpha1
kind: PaxosCluster
metadata:
  name: ledger
spec:
  backup:
    schedule: 30 2 * * *
    keep: 7
    keepDays: 7
    destination:
      s3:
        endpoint: https://s3.example.com
        bucket: backups
        prefix: shop/ledger
        secretName: s3-keys
