# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-controller
# Answers AlreadyExists with an update, so a stale cache changes the password.
steps:
  - program:
      from: solution/websites.js
      edits:
        - replace: |
            const secret = (await api.get("Secret", key)) ?? (await api.create(ownedBy(site, newSecret(site))));
            requireOwner(site, secret);
          with: |
            const cached = await api.get("Secret", key);
            if (cached) requireOwner(site, cached);
            if (!cached) {
              const secret = ownedBy(site, newSecret(site));
              try {
                await api.create(secret);
              } catch (error) {
                if (error.reason !== "AlreadyExists") throw error;
                await api.update(secret);
              }
            }
expect: {fails: [update/stale, own/repairs]}
