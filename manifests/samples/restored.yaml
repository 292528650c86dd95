# A new cluster restored to a point in time from the archive of the cluster in backups.yaml. It writes its own
# backups to a volume, whose claim you must create.
apiVersion: paxoskv.dev/v1alpha1
kind: PaxosCluster
metadata:
  name: ledger-restored
spec:
  bootstrap:
    recovery:
      time: '2026-11-21T16:53:00Z'
      source:
        s3:
          endpoint: https://s3.example.com
          bucket: backups
          prefix: shop/ledger
          secretName: s3-keys
  backup:
    destination:
      volume:
        claimName: backups
