//! Renders a user record as a SCIM resource.

use raft_store_core::{Abort, Stored};
use serde_json::{Map, Value, json};
use woad_identity::UserId;
use woad_identity::group::GroupOf;
use woad_identity::rules;
use woad_identity::user::{
    Address, Certificate, Email, Enterprise, LinkedIdentity, Phone, Photo, Role, SshKey, Status, User, Users,
};

use super::authorities::authorities;
use super::{Renderer, Shown, TooManyMembers, moment, put, put_all, put_fields};
use crate::schema::{ENTERPRISE_USER, GROUPS, INDIGO_USER, USERS};

impl Renderer<'_> {
    /// Renders a user, before the projection is applied.
    ///
    /// # Errors
    /// Inner: when the user has too many groups for this response. Outer: when storage fails.
    pub(crate) fn user(&self, stored: &Stored<Users>) -> Result<Result<Shown, TooManyMembers>, Abort> {
        let (row, id) = (&stored.row, stored.key.1.to_string());
        let mut revision = stored.revision;
        let mut fields = some_fields(row, |name| self.wants(name))?;
        let extensions = [ENTERPRISE_USER.id, INDIGO_USER.id].map(|id| (id, fields.remove(id)));
        let mut body = Map::new();
        body.insert("schemas".into(), vec![USERS.core.id, ENTERPRISE_USER.id, INDIGO_USER.id].into());
        body.insert("id".into(), id.as_str().into());
        body.append(&mut fields);
        if self.needs.groups {
            let groups = self.seen.groups_of(stored.key.1)?;
            if let Err(too_many) = self.spend(groups.len()) {
                return Ok(Err(too_many));
            }
            let group = |group: GroupOf| {
                let id = group.id.to_string();
                json!({ "value": id, "$ref": self.location(&GROUPS, &id), "display": group.full_name, "type": "direct" })
            };
            put_all(&mut body, "groups", groups.into_iter().map(group).collect());
        }
        for (id, extension) in extensions {
            body.extend(extension.map(|extension| (id.to_owned(), extension)));
        }
        if let (true, Some(Value::Object(indigo))) = (self.needs.roles, body.get_mut(INDIGO_USER.id)) {
            put_all(indigo, "authorities", authorities(&self.seen.roles_of(stored)?));
        }
        if let Some(Value::Object(manager)) =
            body.get_mut(ENTERPRISE_USER.id).and_then(|fields| fields.get_mut("manager"))
        {
            let id = manager.get("value").and_then(Value::as_str).and_then(|id| UserId::parse(id).ok());
            let at = id.map(|id| self.location(&USERS, &id.to_string()));
            manager.extend(at.map(|at| ("$ref".to_owned(), at.into())));
        }
        if self.wants("meta") {
            revision = self.seen.user_revision(stored)?;
            body.insert("meta".into(), self.meta(&USERS, &id, row.created_ms, row.modified_ms, revision));
        }
        Ok(Ok(Shown { body, revision }))
    }
}

/// Renders the attributes that need only the user's own record.
///
/// # Errors
/// When the record has a status that this version does not know.
pub fn fields(row: &User) -> Result<Map<String, Value>, Abort> {
    some_fields(row, |_| true)
}

/// Like [`fields`], but includes expensive attributes only if `wants` selects them.
fn some_fields(row: &User, wants: impl Fn(&str) -> bool) -> Result<Map<String, Value>, Abort> {
    let mut out = Map::new();
    put(&mut out, "externalId", &row.external_id);
    put(&mut out, "userName", &row.user_name);
    if let Some(name) = row.name.as_ref().filter(|_| wants("name")) {
        let mut parts = Map::new();
        put(&mut parts, "formatted", &name.formatted);
        put(&mut parts, "familyName", &name.family);
        put(&mut parts, "givenName", &name.given);
        put(&mut parts, "middleName", &name.middle);
        put(&mut parts, "honorificPrefix", &name.prefix);
        put(&mut parts, "honorificSuffix", &name.suffix);
        out.insert("name".into(), parts.into());
    }
    put(&mut out, "displayName", &row.display_name);
    put(&mut out, "nickName", &row.nick_name);
    put(&mut out, "profileUrl", &row.profile_url);
    put(&mut out, "title", &row.title);
    put(&mut out, "userType", &row.user_type);
    put(&mut out, "preferredLanguage", &row.preferred_language);
    put(&mut out, "locale", &row.locale);
    put(&mut out, "timezone", &row.timezone);
    out.insert("active".into(), (row.status()? == Status::Active).into());
    if wants("emails") {
        put_all(&mut out, "emails", row.emails.iter().map(email).collect());
    }
    if wants("phoneNumbers") {
        put_all(&mut out, "phoneNumbers", row.phones.iter().map(phone).collect());
    }
    if wants("photos") {
        put_all(&mut out, "photos", row.photos.iter().map(photo).collect());
    }
    if wants("addresses") {
        put_all(&mut out, "addresses", row.addresses.iter().map(address).collect());
    }
    if wants("roles") {
        put_all(&mut out, "roles", row.roles.iter().map(role).collect());
    }
    if wants("entitlements") {
        put_all(&mut out, "entitlements", row.entitlements.iter().map(role).collect());
    }
    if let Some(row) = row.enterprise.as_ref().filter(|_| wants(ENTERPRISE_USER.id)) {
        put_fields(&mut out, ENTERPRISE_USER.id, enterprise(row));
    }
    if wants(INDIGO_USER.id) {
        put_fields(&mut out, INDIGO_USER.id, indigo(row));
    }
    Ok(out)
}

fn typed(value: &str, display: &str, kind: &str, primary: bool) -> Value {
    let mut out = Map::new();
    put(&mut out, "value", value);
    put(&mut out, "display", display);
    put(&mut out, "type", kind);
    out.insert("primary".into(), primary.into());
    out.into()
}

fn email(email: &Email) -> Value {
    typed(&email.value, &email.display, &email.kind, email.primary)
}

fn phone(phone: &Phone) -> Value {
    typed(&phone.value, &phone.display, &phone.kind, phone.primary)
}

fn photo(photo: &Photo) -> Value {
    typed(&photo.value, &photo.display, &photo.kind, photo.primary)
}

fn address(address: &Address) -> Value {
    let mut out = Map::new();
    put(&mut out, "formatted", &address.formatted);
    put(&mut out, "streetAddress", &address.street);
    put(&mut out, "locality", &address.locality);
    put(&mut out, "region", &address.region);
    put(&mut out, "postalCode", &address.postal_code);
    put(&mut out, "country", &address.country);
    put(&mut out, "type", &address.kind);
    out.insert("primary".into(), address.primary.into());
    out.into()
}

fn role(role: &Role) -> Value {
    typed(&role.value, &role.display, &role.kind, role.primary)
}

fn enterprise(row: &Enterprise) -> Map<String, Value> {
    let (mut out, mut manager) = (Map::new(), Map::new());
    put(&mut out, "employeeNumber", &row.employee_number);
    put(&mut out, "costCenter", &row.cost_center);
    put(&mut out, "organization", &row.organization);
    put(&mut out, "division", &row.division);
    put(&mut out, "department", &row.department);
    put(&mut manager, "value", &row.manager);
    put(&mut manager, "displayName", &row.manager_name);
    put_fields(&mut out, "manager", manager);
    out
}

fn indigo(row: &User) -> Map<String, Value> {
    let mut out = Map::new();
    put(&mut out, "affiliation", &row.affiliation);
    if row.service_account {
        out.insert("serviceAccount".into(), true.into());
    }
    if row.end_time_ms != 0 {
        out.insert("endTime".into(), moment(row.end_time_ms).into());
    }
    if let Some(signed_ms) = rules::signed_ms(row) {
        out.insert("aupSignatureTime".into(), moment(signed_ms).into());
    }
    let linked = |of: fn(&LinkedIdentity) -> Option<Value>| row.linked.iter().filter_map(of).collect();
    put_all(&mut out, "oidcIds", linked(oidc));
    put_all(&mut out, "samlIds", linked(saml));
    put_all(&mut out, "sshKeys", row.ssh_keys.iter().map(ssh_key).collect());
    put_all(&mut out, "certificates", row.certificates.iter().map(certificate).collect());
    let attribute = |name: &str, value: &str| json!({ "name": name, "value": value });
    let attributes = row.attributes.iter().map(|it| attribute(&it.name, &it.value)).collect();
    put_all(&mut out, "attributes", attributes);
    put_all(&mut out, "labels", row.labels.iter().map(super::group::label).collect());
    // `authorities` is returned only when requested by name, and this placeholder is then replaced with all of the
    // user's roles. If it were returned by default, every user would carry the INDIGO extension just for this
    // attribute.
    put_all(&mut out, "authorities", authorities(&[]));
    out
}

fn oidc(linked: &LinkedIdentity) -> Option<Value> {
    (linked.kind == LinkedIdentity::OIDC).then(|| json!({ "issuer": linked.issuer, "subject": linked.subject }))
}

fn saml(linked: &LinkedIdentity) -> Option<Value> {
    let (attribute, value) = (linked.kind != LinkedIdentity::OIDC).then(|| linked.attribute_and_value())?;
    Some(json!({ "idpId": linked.issuer, "attributeId": attribute, "userId": value }))
}

fn ssh_key(key: &SshKey) -> Value {
    let mut out = Map::new();
    put(&mut out, "display", &key.label);
    out.insert("primary".into(), key.primary.into());
    put(&mut out, "value", &key.value);
    put(&mut out, "fingerprint", &key.fingerprint);
    out.insert("created".into(), moment(key.created_ms).into());
    out.insert("lastModified".into(), moment(key.modified_ms).into());
    out.into()
}

fn certificate(certificate: &Certificate) -> Value {
    let mut out = Map::new();
    out.insert("primary".into(), certificate.primary.into());
    put(&mut out, "subjectDn", &certificate.subject);
    put(&mut out, "issuerDn", &certificate.issuer);
    put(&mut out, "pemEncodedCertificate", &certificate.pem);
    put(&mut out, "display", &certificate.label);
    out.insert("created".into(), moment(certificate.created_ms).into());
    out.insert("lastModified".into(), moment(certificate.modified_ms).into());
    out.into()
}
