# The image for `labkit grade --on kubernetes`. Build it in a folder that has the static Linux binary as `labkit`.
FROM scratch
COPY --chmod=755 labkit /labkit
USER 65532:65532
ENTRYPOINT ["/labkit"]
