echo '
  resources: [../base]
  namespace: airport
  images: [{name: cafe/menu, newTag: "2.0"}]
  replicas: [{name: menu, count: 2}]
  configMapGenerator: [{name: settings, behavior: merge, literals: [SPECIAL=espresso]}]
' | labkit node controlplane -- 'cat > cafe/airport/kustomization.yaml'
labkit node controlplane -- kubectl apply -k cafe/airport
labkit clock +10s
