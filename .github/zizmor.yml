rules:
  # actionlint rejects the notation `$/` that this rule asks for.
  self-repository:
    disable: true
