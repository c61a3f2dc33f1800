# Values of the Helm chart that run the plugin. Pass them after your own: -f my-values.yaml -f values.yaml
image:
  repository: registry.example.com/topoxy-plugin    # built with the Dockerfile beside this file
  tag: "1.0"
store:
  type: com.example.DirectoryPlugin
  config:
    directory: /var/lib/descriptions

# A ReadWriteMany volume that user 65532 can write to. The claim must exist in each namespace with Topoxy's containers.
extraVolumes:
  - name: descriptions
    persistentVolumeClaim:
      claimName: topology-descriptions
extraVolumeMounts:
  - name: descriptions
    mountPath: /var/lib/descriptions
