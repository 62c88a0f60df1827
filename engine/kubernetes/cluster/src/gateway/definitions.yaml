apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: gatewayclasses.gateway.networking.k8s.io
  annotations: {api-approved.kubernetes.io: "unapproved, labkit's edition"}
spec:
  group: gateway.networking.k8s.io
  scope: Cluster
  names: {kind: GatewayClass, plural: gatewayclasses, singular: gatewayclass, shortNames: [gc], categories: [gateway-api]}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns: &columns
        - {name: Controller, type: string, jsonPath: .spec.controllerName}
        - {name: Accepted, type: string, jsonPath: '.status.conditions[?(@.type=="Accepted")].status'}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
        - {name: Description, type: string, jsonPath: .spec.description, priority: 1}
      schema: &schema
        openAPIV3Schema:
          description: A GatewayClass names the controller that runs the Gateways of this class.
          type: object
          required: [spec]
          properties:
            apiVersion: {type: string}
            kind: {type: string}
            metadata: {type: object}
            spec:
              description: The controller of the class.
              type: object
              required: [controllerName]
              properties:
                controllerName:
                  description: The name of the controller as DOMAIN/PATH, such as gateway.nginx.org/nginx-gateway-controller.
                  type: string
                  maxLength: 253
                  pattern: '^[a-z0-9][-a-z0-9.]*/\S+$'
                  x-kubernetes-validations: [{rule: self == oldSelf, message: the controller of a class cannot change}]
                description: {description: A note for the users of the class., type: string, maxLength: 64}
                parametersRef: {description: Settings for the controller. Not simulated., type: object, x-kubernetes-preserve-unknown-fields: true}
            status:
              description: Whether the controller has accepted the class, in the condition Accepted.
              type: object
              x-kubernetes-preserve-unknown-fields: true
              default:
                conditions:
                  - {type: Accepted, status: Unknown, reason: Pending, message: Waiting for controller, lastTransitionTime: "1970-01-01T00:00:00Z"}
    - {name: v1beta1, served: true, storage: false, subresources: {status: {}}, additionalPrinterColumns: *columns, schema: *schema}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: gateways.gateway.networking.k8s.io
  annotations: {api-approved.kubernetes.io: "unapproved, labkit's edition"}
spec:
  group: gateway.networking.k8s.io
  scope: Namespaced
  names: {kind: Gateway, plural: gateways, singular: gateway, shortNames: [gtw], categories: [gateway-api]}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns: &columns
        - {name: Class, type: string, jsonPath: .spec.gatewayClassName}
        - {name: Address, type: string, jsonPath: ".status.addresses[*].value"}
        - {name: Programmed, type: string, jsonPath: '.status.conditions[?(@.type=="Programmed")].status'}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema: &schema
        openAPIV3Schema:
          description: A Gateway asks for a proxy that accepts connections on the ports of its listeners. Routes attach to it.
          type: object
          required: [spec]
          properties:
            apiVersion: {type: string}
            kind: {type: string}
            metadata: {type: object}
            spec:
              description: The class and the listeners.
              type: object
              required: [gatewayClassName, listeners]
              properties:
                gatewayClassName: {description: The GatewayClass whose controller runs the proxy., type: string, minLength: 1, maxLength: 253}
                addresses:
                  description: The addresses to ask for. Not simulated.
                  type: array
                  items: {type: object, x-kubernetes-preserve-unknown-fields: true}
                allowedListeners: {description: The ListenerSets that may attach. Not simulated., type: object, x-kubernetes-preserve-unknown-fields: true}
                infrastructure: {description: Settings for the objects of the proxy. Not simulated., type: object, x-kubernetes-preserve-unknown-fields: true}
                tls: {description: Certificates of clients and for backends. Not simulated., type: object, x-kubernetes-preserve-unknown-fields: true}
                listeners:
                  description: The ports, protocols and hosts that the proxy serves.
                  type: array
                  minItems: 1
                  maxItems: 64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  x-kubernetes-validations:
                    - message: two listeners cannot have the same port, protocol and hostname
                      rule: >-
                        self.all(a, self.all(b, a.name == b.name || a.port != b.port || a.protocol != b.protocol
                        || (has(a.hostname) ? a.hostname : '') != (has(b.hostname) ? b.hostname : '')))
                  items:
                    type: object
                    required: [name, port, protocol]
                    x-kubernetes-validations:
                      - message: a listener for HTTP, TCP or UDP cannot have tls
                        rule: "!has(self.tls) || !(self.protocol in ['HTTP', 'TCP', 'UDP'])"
                      - message: a listener for HTTPS needs the tls mode Terminate
                        rule: "self.protocol != 'HTTPS' || !has(self.tls) || self.tls.mode == 'Terminate'"
                      - message: a listener for TCP or UDP cannot have a hostname
                        rule: "!has(self.hostname) || !(self.protocol in ['TCP', 'UDP'])"
                    properties:
                      name:
                        description: The name by which the sectionName of a route selects this listener.
                        type: string
                        maxLength: 253
                        pattern: '^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$'
                      port: {description: The port to which clients connect., type: integer, format: int32, minimum: 1, maximum: 65535}
                      protocol: {description: "HTTP or HTTPS. TLS, TCP and UDP are not simulated.", type: string, minLength: 1, maxLength: 255}
                      hostname:
                        description: The host that the listener serves, such as shop.example or *.example. By default, it serves all hosts.
                        type: string
                        maxLength: 253
                        pattern: '^(\*\.)?[a-z0-9]([-a-z0-9.]*[a-z0-9])?$'
                      tls:
                        description: The certificate of an HTTPS listener.
                        type: object
                        x-kubernetes-validations:
                          - message: the mode Terminate needs certificateRefs or options
                            rule: "self.mode != 'Terminate' || (has(self.certificateRefs) && size(self.certificateRefs) > 0) || has(self.options)"
                        properties:
                          mode:
                            description: With Terminate, the proxy decrypts the connection. With Passthrough, the backend does.
                            type: string
                            enum: [Terminate, Passthrough]
                            default: Terminate
                          options: {description: Settings for the controller. Not simulated., type: object, additionalProperties: {type: string}}
                          certificateRefs:
                            description: The Secret with tls.crt and tls.key.
                            type: array
                            maxItems: 64
                            items:
                              type: object
                              required: [name]
                              properties:
                                group: {description: Empty for a Secret., type: string, default: ""}
                                kind: {description: The kind of the object., type: string, default: Secret}
                                name: {description: The name of the Secret., type: string, minLength: 1}
                                namespace: {description: "By default, that of the Gateway. Another one needs a ReferenceGrant.", type: string, minLength: 1}
                      allowedRoutes:
                        description: The routes that may attach to the listener.
                        type: object
                        default: {namespaces: {from: Same}}
                        properties:
                          kinds:
                            description: The kinds of the routes. By default, all that fit the protocol.
                            type: array
                            maxItems: 8
                            items:
                              type: object
                              required: [kind]
                              properties:
                                group: {type: string, default: gateway.networking.k8s.io}
                                kind: {type: string}
                          namespaces:
                            description: The namespaces of the routes.
                            type: object
                            default: {from: Same}
                            properties:
                              from:
                                description: Same is the namespace of the Gateway. Selector chooses namespaces by their labels.
                                type: string
                                enum: [All, Selector, Same]
                                default: Same
                              selector:
                                description: The labels that a namespace needs.
                                type: object
                                properties:
                                  matchLabels: {type: object, additionalProperties: {type: string}}
                                  matchExpressions:
                                    type: array
                                    items:
                                      type: object
                                      required: [key, operator]
                                      properties:
                                        key: {type: string}
                                        operator: {type: string}
                                        values: {type: array, items: {type: string}}
            status:
              description: The addresses, the conditions Accepted and Programmed, and the state of each listener.
              type: object
              x-kubernetes-preserve-unknown-fields: true
              default:
                conditions:
                  - {type: Accepted, status: Unknown, reason: Pending, message: Waiting for controller, lastTransitionTime: "1970-01-01T00:00:00Z"}
                  - {type: Programmed, status: Unknown, reason: Pending, message: Waiting for controller, lastTransitionTime: "1970-01-01T00:00:00Z"}
    - {name: v1beta1, served: true, storage: false, subresources: {status: {}}, additionalPrinterColumns: *columns, schema: *schema}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: httproutes.gateway.networking.k8s.io
  annotations: {api-approved.kubernetes.io: "unapproved, labkit's edition"}
spec:
  group: gateway.networking.k8s.io
  scope: Namespaced
  names: {kind: HTTPRoute, plural: httproutes, singular: httproute, categories: [gateway-api]}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns: &columns
        - {name: Hostnames, type: string, jsonPath: .spec.hostnames}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema: &schema
        openAPIV3Schema:
          description: An HTTPRoute sends the requests that arrive at a Gateway to Services.
          type: object
          required: [spec]
          properties:
            apiVersion: {type: string}
            kind: {type: string}
            metadata: {type: object}
            spec:
              description: The Gateways, the hosts and the rules.
              type: object
              properties:
                parentRefs:
                  description: The Gateways to attach to.
                  type: array
                  maxItems: 32
                  items:
                    type: object
                    required: [name]
                    properties:
                      group: {description: The API group of the parent., type: string, default: gateway.networking.k8s.io}
                      kind: {description: The kind of the parent., type: string, default: Gateway}
                      name: {description: The name of the Gateway., type: string, minLength: 1}
                      namespace: {description: "By default, that of the route.", type: string, minLength: 1}
                      sectionName: {description: "The name of one listener. By default, the route attaches to all.", type: string, minLength: 1}
                      port: {description: Selects the listeners with this port., type: integer, format: int32, minimum: 1, maximum: 65535}
                hostnames:
                  description: The hosts that the route is for, such as shop.example or *.example. By default, those of the listener.
                  type: array
                  maxItems: 16
                  items: {type: string, maxLength: 253, pattern: '^(\*\.)?[a-z0-9]([-a-z0-9.]*[a-z0-9])?$'}
                rules:
                  description: If several rules match, an exact path wins, then the longest prefix, then a method, then the most headers.
                  type: array
                  maxItems: 16
                  default: [{matches: [{path: {type: PathPrefix, value: /}}]}]
                  items:
                    type: object
                    x-kubernetes-validations:
                      - message: a rule with a RequestRedirect filter cannot have backendRefs
                        rule: "!has(self.filters) || !has(self.backendRefs) || size(self.backendRefs) == 0 || self.filters.all(f, !has(f.requestRedirect))"
                      - message: replacePrefixMatch needs exactly one match, whose path has the type PathPrefix
                        rule: >-
                          !has(self.filters) || (size(self.matches) == 1 && self.matches[0].path.type == 'PathPrefix') || self.filters.all(f,
                          !(has(f.urlRewrite) && has(f.urlRewrite.path) && has(f.urlRewrite.path.replacePrefixMatch))
                          && !(has(f.requestRedirect) && has(f.requestRedirect.path) && has(f.requestRedirect.path.replacePrefixMatch)))
                    properties:
                      name: {description: A name for the rule., type: string}
                      timeouts: {description: Time limits for requests. Not simulated., type: object, x-kubernetes-preserve-unknown-fields: true}
                      matches:
                        description: A request must fit one of these entries, in all of its fields.
                        type: array
                        maxItems: 64
                        default: [{path: {type: PathPrefix, value: /}}]
                        items:
                          type: object
                          properties:
                            path:
                              description: The path of the request.
                              type: object
                              default: {type: PathPrefix, value: /}
                              x-kubernetes-validations:
                                - message: an exact path or a prefix must start with /
                                  rule: self.type == 'RegularExpression' || self.value.startsWith('/')
                              properties:
                                type:
                                  description: PathPrefix compares whole segments, so /cart matches /cart/7 but not /cartoons.
                                  type: string
                                  enum: [Exact, PathPrefix, RegularExpression]
                                  default: PathPrefix
                                value: {description: The path or the expression., type: string, maxLength: 1024, default: /}
                            method:
                              description: The method of the request.
                              type: string
                              enum: [GET, HEAD, POST, PUT, DELETE, CONNECT, OPTIONS, TRACE, PATCH]
                            headers:
                              description: Headers that the request must have. The case of their names does not matter.
                              type: array
                              maxItems: 16
                              x-kubernetes-list-type: map
                              x-kubernetes-list-map-keys: [name]
                              items: &match
                                type: object
                                required: [name, value]
                                properties:
                                  name: &header {type: string, maxLength: 256, pattern: "^[-A-Za-z0-9!#$%&'*+.^_`|~]+$"}
                                  type: {type: string, enum: [Exact, RegularExpression], default: Exact}
                                  value: &value {type: string, minLength: 1, maxLength: 4096}
                            queryParams:
                              description: Parameters that the query must have.
                              type: array
                              maxItems: 16
                              x-kubernetes-list-type: map
                              x-kubernetes-list-map-keys: [name]
                              items: *match
                      backendRefs:
                        description: The Services that share the requests, by their weights.
                        type: array
                        maxItems: 16
                        items:
                          type: object
                          required: [name]
                          x-kubernetes-validations:
                            - message: a reference to a Service needs a port
                              rule: has(self.port) || self.group != '' || self.kind != 'Service'
                          properties:
                            group: {description: Empty for a Service., type: string, maxLength: 253, default: ""}
                            kind: {description: The kind of the backend., type: string, maxLength: 63, pattern: '^[a-zA-Z][-a-zA-Z0-9]*$', default: Service}
                            name: {description: The name of the Service., type: string, minLength: 1}
                            namespace: {description: "By default, that of the route. Another one needs a ReferenceGrant.", type: string, minLength: 1}
                            port: {description: "The port of the Service, not its targetPort.", type: integer, format: int32, minimum: 1, maximum: 65535}
                            weight:
                              description: The backend's share is its weight divided by the sum of all weights. With 0, it gets no requests.
                              type: integer
                              format: int32
                              minimum: 0
                              maximum: 1000000
                              default: 1
                            filters:
                              description: Filters for this backend only. Not simulated.
                              type: array
                              items: {type: object, x-kubernetes-preserve-unknown-fields: true}
                      filters:
                        description: Changes to the request or its response. Each filter has a type, and the field for that type.
                        type: array
                        maxItems: 16
                        x-kubernetes-validations:
                          - message: a rule can have only one RequestRedirect or URLRewrite filter
                            rule: size(self.filter(f, has(f.requestRedirect) || has(f.urlRewrite))) <= 1
                          - message: a rule can have each header modifier only once
                            rule: size(self.filter(f, has(f.requestHeaderModifier))) <= 1 && size(self.filter(f, has(f.responseHeaderModifier))) <= 1
                        items:
                          type: object
                          required: [type]
                          x-kubernetes-validations:
                            - message: a filter needs the field for its type, such as urlRewrite for URLRewrite, and no other
                              rule: >-
                                has(self.requestHeaderModifier) == (self.type == 'RequestHeaderModifier')
                                && has(self.responseHeaderModifier) == (self.type == 'ResponseHeaderModifier')
                                && has(self.requestRedirect) == (self.type == 'RequestRedirect')
                                && has(self.urlRewrite) == (self.type == 'URLRewrite')
                          properties:
                            type:
                              description: RequestMirror, ExtensionRef and CORS are not simulated.
                              type: string
                              enum: [RequestHeaderModifier, ResponseHeaderModifier, RequestMirror, RequestRedirect, URLRewrite, ExtensionRef, CORS]
                            cors: &unsimulated {description: Not simulated., type: object, x-kubernetes-preserve-unknown-fields: true}
                            extensionRef: *unsimulated
                            requestMirror: *unsimulated
                            requestHeaderModifier: &modifier
                              description: Replaces, adds or removes headers.
                              type: object
                              properties:
                                set: &headers
                                  type: array
                                  maxItems: 16
                                  x-kubernetes-list-type: map
                                  x-kubernetes-list-map-keys: [name]
                                  items: {type: object, required: [name, value], properties: {name: *header, value: *value}}
                                add: *headers
                                remove: {type: array, maxItems: 16, x-kubernetes-list-type: set, items: {type: string}}
                            responseHeaderModifier: *modifier
                            urlRewrite:
                              description: Changes the host or the path that the backend sees.
                              type: object
                              properties:
                                hostname: &host {description: The new host., type: string, maxLength: 253, pattern: '^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$'}
                                path: &path
                                  description: The new path.
                                  type: object
                                  required: [type]
                                  x-kubernetes-validations:
                                    - message: a path needs the field for its type, replaceFullPath or replacePrefixMatch, and no other
                                      rule: has(self.replaceFullPath) == (self.type == 'ReplaceFullPath') && has(self.replacePrefixMatch) == (self.type == 'ReplacePrefixMatch')
                                  properties:
                                    type: {type: string, enum: [ReplaceFullPath, ReplacePrefixMatch]}
                                    replaceFullPath: {description: Replaces the whole path., type: string, maxLength: 1024}
                                    replacePrefixMatch: {description: Replaces the prefix that the rule has matched., type: string, maxLength: 1024}
                            requestRedirect:
                              description: Answers with a redirect. The parts of the new URL that are not set come from the request.
                              type: object
                              properties:
                                scheme: {description: "The new scheme. Without a port, it also selects its usual port.", type: string, enum: [http, https]}
                                hostname: *host
                                port: {description: The new port., type: integer, format: int32, minimum: 1, maximum: 65535}
                                path: *path
                                statusCode: {description: The status of the response., type: integer, enum: [301, 302, 303, 307, 308], default: 302}
            status:
              description: For each Gateway in parents, the conditions Accepted and ResolvedRefs.
              type: object
              x-kubernetes-preserve-unknown-fields: true
    - {name: v1beta1, served: true, storage: false, subresources: {status: {}}, additionalPrinterColumns: *columns, schema: *schema}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: referencegrants.gateway.networking.k8s.io
  annotations: {api-approved.kubernetes.io: "unapproved, labkit's edition"}
spec:
  group: gateway.networking.k8s.io
  scope: Namespaced
  names: {kind: ReferenceGrant, plural: referencegrants, singular: referencegrant, shortNames: [refgrant], categories: [gateway-api]}
  versions:
    - name: v1beta1
      served: true
      storage: true
      schema: &schema
        openAPIV3Schema:
          description: A ReferenceGrant lets routes or Gateways in other namespaces use Services or Secrets in its own.
          type: object
          properties:
            apiVersion: {type: string}
            kind: {type: string}
            metadata: {type: object}
            spec:
              description: Who may use what.
              type: object
              required: [from, to]
              properties:
                from:
                  description: The kinds and namespaces of the objects that have the references.
                  type: array
                  minItems: 1
                  maxItems: 16
                  items:
                    type: object
                    required: [group, kind, namespace]
                    properties: {group: {type: string}, kind: {type: string}, namespace: {type: string}}
                to:
                  description: The objects that they may use. The group of Services and Secrets is empty. Without a name, an entry stands for all of its kind.
                  type: array
                  minItems: 1
                  maxItems: 16
                  items:
                    type: object
                    required: [group, kind]
                    properties: {group: {type: string}, kind: {type: string}, name: {type: string}}
    - {name: v1, served: true, storage: false, schema: *schema}
