//! The state at the restore point, and the changes that restrict access after it.

/// Requests that build the state at the restore point. Paths are relative to the realm.
pub(super) const SETUP: &str = r#"
PATCH . {"settings":{"registration":"approval"}}
POST /users {"user_name":"ann","emails":[{"value":"ann@example.org","primary":true}]}
POST /users {"user_name":"bob"}
POST /users {"user_name":"cid"}
POST /users {"user_name":"dan"}
POST /users/name:ann/linked {"kind":"oidc","issuer":"https://idp.example","subject":"ann-there"}
POST /users/name:ann/certificates {"subject":"CN=Ann","issuer":"CN=Old CA"}
PUT /users/name:ann/attributes/clearance {"value":"high"}
PUT /users/name:bob/authorities/reader
POST /groups {"full_name":"staff"}
POST /groups {"full_name":"desk"}
POST /groups {"full_name":"banned"}
POST /groups {"full_name":"gone"}
POST /groups {"full_name":"old-name"}
POST /groups {"full_name":"nomad"}
POST /groups {"full_name":"cern"}
POST /groups {"full_name":"desy"}
PUT /groups/name:staff/members/name:ann
PUT /groups/name:staff/members/name:bob
PUT /groups/name:desk/members/name:ann
PUT /groups/name:staff/managers/name:bob
POST /roles {"role":"auditor","user":"ann"}
POST /roles {"role":"client-administrator","group":"desk"}
POST /roles {"role":"reader","group":"cern"}
POST /clients {"client_id":"wiki","client":{"client_name":"Wiki","grant_types":["authorization_code"],"scope":"openid email","redirect_uris":["https://a.example/cb","https://b.example/cb"]}}
POST /clients {"client_id":"job","client":{"client_name":"Job","grant_types":["client_credentials"],"scope":"openid"}}
POST /clients {"client_id":"old","client":{"client_name":"Old","grant_types":["client_credentials"],"scope":"openid"}}
PUT /application-roles?role=wiki/admin {}
PUT /application-roles?role=wiki/owner {}
PUT /application-roles?role=wiki/editor {}
PUT /application-roles?role=wiki/guest {}
PUT /application-roles?role=wiki/muted {}
PUT /application-roles?role=wiki/reader {"includes":["owner"]}
POST /application-roles/assignments {"role":"wiki/admin","user":"ann"}
POST /application-roles/assignments {"role":"wiki/editor","user":"ann"}
POST /application-roles/assignments {"role":"wiki/guest","group":"desk"}
POST /application-roles/assignments {"role":"wiki/reader","user":"bob"}
PATCH /clients/wiki/policies {"files":{"w.cedarschema":"entity page; action read appliesTo { principal: User, resource: page };","open.cedar":"permit (principal, action, resource);","ban.cedar":"forbid (principal in Role::\"muted\", action, resource);"}}
POST /scope-policies {"rule":"DENY","group":"banned","scopes":["email"]}
POST /scope-policies {"rule":"PERMIT","user":"ann","scopes":["storage.read:/"]}
POST /scope-policies {"rule":"PERMIT","user":"bob","scopes":["compute.read"]}
POST /exchange-policies {"rule":"PERMIT","from":"job","description":"from-job"}
POST /exchange-policies {"rule":"PERMIT","to":"job","description":"to-job"}
POST /scopes {"scope":"tape"}
POST /scopes {"scope":"disk"}
PUT /clients/job/claims/site {"expression":"'north'"}
PUT /scopes/profile/claims/unit {"expression":"'lab'"}
PUT /hooks/hr {"point":"sign_in","url":"https://hr.example/old","disabled":true}
PUT /hooks/billing {"point":"token","url":"https://billing.example"}
PUT /workload-issuers/ci {"issuer":"https://ci.example"}
PUT /workload-issuers/grid {"issuer":"https://grid.example"}
PUT /workload-issuers/farm {"issuer":"https://farm.example"}
POST /clients {"client_id":"pod","client":{"client_name":"Pod","grant_types":["client_credentials"],"token_endpoint_auth_method":"workload_identity","workload_issuer":"ci","workload_claims":["sub=first"]}}
POST /clients/wiki/rotate-secret {"keep_old_seconds":864000}
POST /invitations {"email":"wrong@example.org","groups":["staff"]}
POST /invitations {"email":"twice@example.org","groups":["staff"]}
PUT /organisations?group=cern {"name":"CERN","domains":["cern.example","old.example"]}
PUT /organisations?group=desy {"name":"DESY","domains":["desy.example"]}
PUT /receivers/crm {"url":"https://crm.example/hook"}
PUT /receivers/log {"url":"https://log.example/hook"}
POST /identity-managers {"id":"hr","preset":"scim"}
POST /identity-managers {"id":"temps","preset":"scim"}
POST /vos {"name":"staff","host":"voms.example.org","port":15000}
POST /vos {"name":"desk","host":"voms.example.org","port":15001}
"#;

/// Each line has one change that restricts access: its audit event | the request | the probe | the text that the
/// restore lists.
///
/// A probe is a path and a text. While the access exists, the response contains the text, or lacks it if the text
/// begins with `!`. A change with nothing to list must be reapplied by the restore.
const CHANGES: &str = r#"
app_role.delete | DELETE /application-roles?role=wiki/admin | /reports/access?user=ann wiki/admin |
app_role.define | PUT /application-roles?role=wiki/reader {} | /reports/access?user=bob wiki/owner |
user.withdraw_app_role | DELETE /application-roles/assignments?role=wiki/editor&user=ann | /reports/access?user=ann wiki/editor |
user.grant_app_role | POST /application-roles/assignments {"role":"wiki/muted","user":"bob"} | /reports/access?user=bob !wiki/muted | granted wiki/muted
user.grant_app_role | POST /application-roles/assignments {"role":"wiki/reader","user":"bob","starts_ms":1900000000000} | /reports/access?user=bob wiki/reader | wiki/reader starts later
group.withdraw_app_role | DELETE /application-roles/assignments?role=wiki/guest&group=desk | /reports/access?user=ann wiki/guest |
policy_set.save | PATCH /clients/wiki/policies {"files":{"open.cedar":null}} | /clients/wiki/policies open.cedar | Cedar policies of client wiki
invitation.withdraw | DELETE /invitations/~wrong@example.org | /invitations wrong@example.org |
client.update | PATCH /clients/wiki {"scope":"openid"} | /clients/wiki email | scopes removed: email
client.update | PATCH /clients/wiki {"redirect_uris":["https://a.example/cb"]} | /clients/wiki b.example | redirect URIs removed: https://b.example/cb
client.update | PATCH /clients/wiki {"require_second_factor":true} | /clients/wiki !"require_second_factor":true | require_second_factor
client.disable | POST /clients/job/disable | /clients/job "active":true |
client.delete | DELETE /clients/old | /clients/old "active":true |
user.suspend | POST /users/name:cid/suspend | /users/name:cid "status":"active" |
user.delete | DELETE /users/name:dan | /users/name:dan "status":"active" |
user.set_end_time | PUT /users/name:cid/end-time {"end_time_ms":1900000000000} | /users/name:cid !1900000000000 |
user.update | PATCH /users/name:ann {"emails":[{"value":"new@example.org","primary":true}]} | /users/name:ann ann@example.org | an email address was removed
user.update | DELETE /users/name:ann/attributes/clearance | /users/name:ann clearance | attributes changed
user.unlink_identity | POST /users/name:ann/linked/remove {"kind":"oidc","issuer":"https://idp.example","subject":"ann-there"} | /users/name:ann ann-there |
user.move_certificates | POST /certificates/move-issuer {"from":"CN=Old CA","to":"CN=New CA"} | /users/name:ann Old CA | a certificate or linked account
user.set_manager | PUT /users/name:bob/identity-manager {"to":"hr"} | /identity-managers/hr/people !bob | the identity source changed
user.withdraw_authority | DELETE /users/name:bob/authorities/reader | /roles?user=bob "reader" |
user.withdraw_role | DELETE /roles?role=auditor&user=ann | /roles?user=ann auditor |
group.withdraw_role | DELETE /roles?role=reader&group=cern | /roles?group=cern "reader" |
group.remove_manager | DELETE /groups/name:staff/managers/name:bob | /groups/name:staff/managers bob |
group.remove_member | DELETE /groups/name:desk/members/name:ann | /groups/name:desk/members ann |
group.remove_member | DELETE /groups/name:staff/members/name:ann | /groups/name:staff/members ann | removed from staff
group.add_member | PUT /groups/name:staff/members/name:bob {"ends_ms":1900000000000} | /groups/name:staff/members !1900000000000 | membership in staff was shortened
group.add_member | PUT /groups/name:banned/members/name:bob | /groups/name:banned/members !bob | added to banned
group.delete | DELETE /groups/name:gone | /groups "gone" | group gone: deleted
group.update | PATCH /groups/name:old-name {"leaf":"new-name"} | /groups old-name | group old-name: renamed
group.move | PUT /groups/name:nomad/parent {"parent":"cern"} | /groups !cern/nomad | group nomad: moved
organisation.set | PUT /organisations?group=cern {"name":"CERN","domains":["cern.example"]} | /organisations old.example | organisation cern: changed
organisation.delete | DELETE /organisations?group=desy | /organisations desy.example | organisation desy: deleted
scope_policy.create | POST /scope-policies {"rule":"DENY","scopes":["profile"]} | /scope-policies !profile | scope policy
scope_policy.update | PUT /scope-policies/3 {"rule":"PERMIT","user":"ann","scopes":["openid"]} | /scope-policies storage.read | scope policy 3: changed
scope_policy.delete | DELETE /scope-policies/4 | /scope-policies compute.read | scope policy 4:
exchange_policy.create | POST /exchange-policies {"rule":"DENY","to":"wiki","description":"to-wiki"} | /exchange-policies !to-wiki | exchange policy
exchange_policy.update | PUT /exchange-policies/2 {"rule":"DENY","to":"job","description":"denied"} | /exchange-policies to-job | exchange policy 2: changed
exchange_policy.delete | DELETE /exchange-policies/1 | /exchange-policies from-job | exchange policy 1:
claim.save | PUT /clients/job/claims/site {"expression":"'south'"} | /claims north | custom claims of client job
claim.delete | DELETE /scopes/profile/claims/unit | /claims "unit" | custom claims of scope profile
workload_issuer.save | PUT /workload-issuers/ci {"issuer":"https://new.example"} | /workload-issuers ci.example |
workload_issuer.save | PUT /workload-issuers/grid {"issuer":"https://grid.example","max_lifetime_seconds":777} | /workload-issuers !777 | workload issuer grid: its maximum lifetime
sign_in_rules.save | PUT /sign-in-rules {"rules":[{"name":"no-guests","condition":"user.name == 'guest'","action":"deny"}]} | /sign-in-rules !no-guests | sign-in rules of the realm: changed
hook.save | PUT /hooks/hr {"point":"sign_in","url":"https://hr.example/new","disabled":true} | /hooks hr.example/old | hook hr: changed
hook.delete | DELETE /hooks/billing | /hooks billing.example | hook billing:
workload_issuer.delete | DELETE /workload-issuers/farm | /workload-issuers farm.example |
client.update | PATCH /clients/pod {"workload_claims":["sub=second"]} | /clients/pod sub=first |
client.revoke_old_secret | POST /clients/wiki/revoke-old-secret | /clients/wiki old_secret_expires_ms |
scope.create | POST /scopes {"scope":"vault","restricted":true} | /scopes !vault | vault
scope.update | PUT /scopes/~tape {"scope":"tape","description":"closed","restricted":true} | /scopes !closed | scope tape: changed
scope.delete | DELETE /scopes/~disk | /scopes "disk" | scope disk:
realm.update | PATCH . {"settings":{"password_min_length":17}} | . !"password_min_length":17 | password_min_length
rules.create | PATCH /rules {"url":"https://example.org/aup"} | /rules !example.org/aup | acceptable use policy: created
receiver.delete | DELETE /receivers/crm | /receivers crm.example | event subscription crm: deleted
receiver.set | PUT /receivers/log {"url":"https://safe.example/hook"} | /receivers log.example/hook | event subscription log: changed
idm.update | PATCH /identity-managers/hr {"settings":{"name":"Renamed"}} | /identity-managers/hr !Renamed | identity source hr: changed
idm.delete | DELETE /identity-managers/temps | /identity-managers temps | identity source temps: deleted
vo.update | PATCH /vos/staff {"settings":{"max_lifetime_seconds":777}} | /vos/staff !"max_lifetime_seconds":777 | VO staff: changed
vo.delete | DELETE /vos/desk | /vos 15001 | VO desk: deleted
"#;

/// Events that need a browser, a client, a job or a second state of the same record. The tests in
/// `woad_identity::restore` cover their effects on the stored records.
pub(super) const EVENTS_TESTED_IN_DOMAIN: &str = "app_role.turn_down group_request.refuse invitation.turn_down
    audit.erase client.end_tokens client.expire client.remove_owner client.rotate_secret client.set_token
    code.reuse consent.give consent.remove device_code.reuse idm.sync invitation.accept invitation.allow invitation.send_again
    realm.end_tokens realm.retire_issuer realm.set_issuer
    refresh.reuse refresh.revoke registration.offer registration.refuse registration.send_again rules.ask_again
    rules.touch rules.update settings.roll_back settings.update token.revoke user.add_factor user.end_access user.remove_factor
    user.remove_password user.set_password user.use_recovery_code";

#[derive(Clone, Copy, Debug)]
pub(super) struct RestrictionCase {
    pub(super) event: &'static str,
    pub(super) request: &'static str,
    pub(super) probe: &'static str,
    pub(super) expected_reverted_text: &'static str,
}

pub(super) fn parse_cases() -> Vec<RestrictionCase> {
    let parse_case = |line: &'static str| {
        let cells: Vec<&str> = line.split('|').map(str::trim).collect();
        RestrictionCase { event: cells[0], request: cells[1], probe: cells[2], expected_reverted_text: cells[3] }
    };
    CHANGES.trim().lines().map(parse_case).collect()
}
