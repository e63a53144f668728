# A job that runs in one of several clusters at a time. It gets its role through a web identity
# (IRSA): the service account names the role, and templates/iam-fail-open.json is the role's policy.
#
# First put the tool into the job's image. Download it as docs/install.md shows, and add this line
# to the Dockerfile:
#
#     COPY --chmod=755 ddblock /usr/local/bin/
apiVersion: v1
kind: ServiceAccount
metadata:
  name: report
  annotations:
    eks.amazonaws.com/role-arn: arn:aws:iam::111122223333:role/report-locks
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: report
spec:
  schedule: "*/10 * * * *"
  # Within this cluster. Between clusters the lock prevents overlap.
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 0
      template:
        spec:
          serviceAccountName: report
          restartPolicy: Never
          # Longer than the job needs to end on SIGTERM, after which ddblock releases the lock.
          terminationGracePeriodSeconds: 60
          containers:
            - name: report
              image: registry.example.com/report:1
              env:
                - name: AWS_REGION
                  value: eu-west-1
                - name: DDBLOCK_TABLE
                  value: locks
                # The job survives an outage of half a minute.
                - name: DDBLOCK_LEASE
                  value: 1m
              # Exit status 0 if another cluster is running the job: that is not a failure.
              command:
                - ddblock
                - run
                - --no-wait
                - --conflict-exit-code=0
                - report
                - --
                - /usr/local/bin/report
