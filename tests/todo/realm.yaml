# A realm with the to-do list, for woadctl config apply.
realm:
  display_name: The Lab

groups:
  lab: {description: All users}
  lab/editors:
    labels: [{name: wlcg.optional-group}]

scopes:
  todo.write: {description: Change your to-do list, restricted: true}

settings:
  support_mail: help@lab.example

identity_managers:
  campus:
    preset: keycloak
    enabled: false
    issuer: https://login.campus.example/realms/staff
    client_id: woad
    client_secret: {file: campus.secret}

clients:
  todo:
    client_name: To-do list
    grant_types: [client_credentials]
    scope: storage.read:/lab/ todo.write
    allow_introspection: true
    secret: {file: todo.secret}

roles:
  todo/admin: {includes: [editor]}
  todo/editor: {groups: [lab/editors]}
  todo/reviewer: {includes: [editor]}

application_policies:
  todo:
    todo.cedar: {file: todo.cedar}
    todo.cedarschema: {file: todo.cedarschema}

scope_policies:
  - {rule: PERMIT}
  - {rule: DENY, scopes: [todo.write]}
  - {rule: PERMIT, scopes: [todo.write], group: lab/editors}

exchange_policies:
  - {rule: PERMIT, from: todo}

rules_of_use:
  url: https://lab.example/rules
  validity_days: 365
