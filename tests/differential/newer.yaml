# Answers that differ between Kubernetes 1.34, the newest kube-apiserver in conda-forge, and 1.36. A pattern matches a
# line of the differences.
- {pattern: 'must not have (leading 0s|bits set)', reason: StrictIPCIDRValidation is on.}
- {pattern: 'DNS-1035 label.*RFC 1123 label', reason: RelaxedServiceNameValidation is on.}
- {pattern: 'restartPolicyRules|"(c|initC)ontainers", 0, "restartPolicy"', reason: ContainerRestartRules is on.}
- {pattern: '"volumes", \d+, "image"|Pod/image-volume', reason: ImageVolume is on.}
- {pattern: fileKeyRef, reason: EnvFiles is on.}
- {pattern: '"hostnameOverride"', reason: HostnameOverride is on.}
- {pattern: '"tolerance"', reason: HPAConfigurableTolerance is on.}
- {pattern: '"nodeAllocatableUpdatePeriodSeconds"', reason: MutableCSINodeAllocatableCount is on.}
- {pattern: 'extendedResourceName|"(Resource|Device)(Cla|Sli).*"(taints|tolerations|binding\w+|bindsToNode|allowMultipleAllocations|requestPolicy|sharedCounters|consumesCounters|perDeviceNodeSelection|distinctAttribute|capacity)"|"ResourceSlice.*"devices", 0, "(allNodes|nodeName|nodeSelector)"', reason: More of dynamic resource allocation is on.}
- {pattern: '"detail": \[\[.*(externalIPs is deprecated|PreferClose\S* is deprecated)', reason: The warnings are new.}
- {pattern: 'must be set and greater than 0|maxReplicas: Invalid value: -1', reason: The messages are new.}
- {pattern: '"StorageClass.*are forbidden', reason: The messages are new.}
- {pattern: 'river: Required value, |attacher: Required value, |"handler: Invalid value: \S\S\S\S:|scheduling.tolerations.tolerations', reason: An error is no longer repeated.}
- {pattern: SchedulingGroup, reason: The field is new.}
- {pattern: 'requests\[\d]\.name: Duplicate|matchAttribute: Required|must include a domain', reason: The messages are new.}
