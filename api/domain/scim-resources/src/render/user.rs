//! Renders a user record as a SCIM resource.

use raft_store_core::{AbortError, StoredRecord};
use serde_json::{Map, Value, json};
use woad_identity::RecordKey as _;
use woad_identity::UserId;
use woad_identity::lifecycle::aup;
use woad_identity::users::group::EffectiveGroup;
use woad_identity::users::user::{
    Certificate, Email, EnterpriseAttributes, ExternalRole, LinkedIdentity, Phone, Photo, PostalAddress, SshKey, User,
    UserStatus, Users,
};

use super::authorities::render_authorities;
use super::{
    RenderedResource, Renderer, TooManyMembersError, format_timestamp, insert_list, insert_object, insert_string,
};
use crate::schema::{ENTERPRISE_USER, GROUPS, INDIGO_USER, USERS};

impl Renderer<'_> {
    /// Renders a user, before the projection is applied.
    ///
    /// # Errors
    /// Inner error: when the user has too many groups for this response. Outer error: when storage fails.
    pub(crate) fn render_user(
        &self,
        stored: &StoredRecord<Users>,
    ) -> Result<Result<RenderedResource, TooManyMembersError>, AbortError> {
        let row = &stored.row;
        let id = stored.id().to_string();
        let mut revision = stored.revision;
        let mut fields = render_selected_fields(row, |name| self.includes(name))?;
        let extensions = [ENTERPRISE_USER.id, INDIGO_USER.id].map(|id| (id, fields.remove(id)));
        let mut body = Map::new();
        body.insert("schemas".into(), vec![USERS.core.id, ENTERPRISE_USER.id, INDIGO_USER.id].into());
        body.insert("id".into(), id.as_str().into());
        body.append(&mut fields);
        if self.related_data.groups {
            let groups = self.access.user_groups(stored.id())?;
            if let Err(error) = self.spend_budget(groups.len()) {
                return Ok(Err(error));
            }
            let render_group = |group: EffectiveGroup| {
                let id = group.id.to_string();
                json!({ "value": id, "$ref": self.location(&GROUPS, &id), "display": group.full_name, "type": "direct" })
            };
            insert_list(&mut body, "groups", groups.into_iter().map(render_group).collect());
        }
        for (id, extension) in extensions {
            body.extend(extension.map(|extension| (id.to_owned(), extension)));
        }
        if let (true, Some(Value::Object(indigo))) = (self.related_data.roles, body.get_mut(INDIGO_USER.id)) {
            insert_list(indigo, "authorities", render_authorities(&self.access.user_roles(stored)?));
        }
        if let Some(Value::Object(manager)) =
            body.get_mut(ENTERPRISE_USER.id).and_then(|fields| fields.get_mut("manager"))
        {
            let id = manager.get("value").and_then(Value::as_str).and_then(|id| UserId::parse(id).ok());
            let uri = id.map(|id| self.location(&USERS, &id.to_string()));
            manager.extend(uri.map(|uri| ("$ref".to_owned(), uri.into())));
        }
        if self.includes("meta") {
            revision = self.access.user_revision(stored)?;
            body.insert("meta".into(), self.render_meta(&USERS, &id, row.created_ms, row.modified_ms, revision));
        }
        Ok(Ok(RenderedResource { body, revision }))
    }
}

/// Renders the attributes that need only the user's own record.
///
/// # Errors
/// When the record has a status that this version does not know.
pub fn render_user_fields(row: &User) -> Result<Map<String, Value>, AbortError> {
    render_selected_fields(row, |_| true)
}

/// Like [`render_user_fields`], but includes expensive attributes only if `includes` selects them.
fn render_selected_fields(row: &User, includes: impl Fn(&str) -> bool) -> Result<Map<String, Value>, AbortError> {
    let mut out = Map::new();
    insert_string(&mut out, "externalId", &row.external_id);
    insert_string(&mut out, "userName", &row.user_name);
    if let Some(name) = row.name.as_ref().filter(|_| includes("name")) {
        let mut parts = Map::new();
        insert_string(&mut parts, "formatted", &name.formatted);
        insert_string(&mut parts, "familyName", &name.family);
        insert_string(&mut parts, "givenName", &name.given);
        insert_string(&mut parts, "middleName", &name.middle);
        insert_string(&mut parts, "honorificPrefix", &name.prefix);
        insert_string(&mut parts, "honorificSuffix", &name.suffix);
        out.insert("name".into(), parts.into());
    }
    insert_string(&mut out, "displayName", &row.display_name);
    insert_string(&mut out, "nickName", &row.nick_name);
    insert_string(&mut out, "profileUrl", &row.profile_url);
    insert_string(&mut out, "title", &row.title);
    insert_string(&mut out, "userType", &row.user_type);
    insert_string(&mut out, "preferredLanguage", &row.preferred_language);
    insert_string(&mut out, "locale", &row.locale);
    insert_string(&mut out, "timezone", &row.timezone);
    out.insert("active".into(), (row.status()? == UserStatus::Active).into());
    if includes("emails") {
        insert_list(&mut out, "emails", row.emails.iter().map(render_email).collect());
    }
    if includes("phoneNumbers") {
        insert_list(&mut out, "phoneNumbers", row.phones.iter().map(render_phone).collect());
    }
    if includes("photos") {
        insert_list(&mut out, "photos", row.photos.iter().map(render_photo).collect());
    }
    if includes("addresses") {
        insert_list(&mut out, "addresses", row.addresses.iter().map(render_address).collect());
    }
    if includes("roles") {
        insert_list(&mut out, "roles", row.roles.iter().map(render_role).collect());
    }
    if includes("entitlements") {
        insert_list(&mut out, "entitlements", row.entitlements.iter().map(render_role).collect());
    }
    if let Some(row) = row.enterprise.as_ref().filter(|_| includes(ENTERPRISE_USER.id)) {
        insert_object(&mut out, ENTERPRISE_USER.id, render_enterprise(row));
    }
    if includes(INDIGO_USER.id) {
        insert_object(&mut out, INDIGO_USER.id, render_indigo(row));
    }
    Ok(out)
}

fn render_typed_value(value: &str, display: &str, kind: &str, primary: bool) -> Value {
    let mut out = Map::new();
    insert_string(&mut out, "value", value);
    insert_string(&mut out, "display", display);
    insert_string(&mut out, "type", kind);
    out.insert("primary".into(), primary.into());
    out.into()
}

fn render_email(email: &Email) -> Value {
    render_typed_value(&email.value, &email.display, &email.kind, email.primary)
}

fn render_phone(phone: &Phone) -> Value {
    render_typed_value(&phone.value, &phone.display, &phone.kind, phone.primary)
}

fn render_photo(photo: &Photo) -> Value {
    render_typed_value(&photo.value, &photo.display, &photo.kind, photo.primary)
}

fn render_address(address: &PostalAddress) -> Value {
    let mut out = Map::new();
    insert_string(&mut out, "formatted", &address.formatted);
    insert_string(&mut out, "streetAddress", &address.street);
    insert_string(&mut out, "locality", &address.locality);
    insert_string(&mut out, "region", &address.region);
    insert_string(&mut out, "postalCode", &address.postal_code);
    insert_string(&mut out, "country", &address.country);
    insert_string(&mut out, "type", &address.kind);
    out.insert("primary".into(), address.primary.into());
    out.into()
}

fn render_role(role: &ExternalRole) -> Value {
    render_typed_value(&role.value, &role.display, &role.kind, role.primary)
}

fn render_enterprise(row: &EnterpriseAttributes) -> Map<String, Value> {
    let mut out = Map::new();
    let mut manager = Map::new();
    insert_string(&mut out, "employeeNumber", &row.employee_number);
    insert_string(&mut out, "costCenter", &row.cost_center);
    insert_string(&mut out, "organization", &row.organization);
    insert_string(&mut out, "division", &row.division);
    insert_string(&mut out, "department", &row.department);
    insert_string(&mut manager, "value", &row.manager);
    insert_string(&mut manager, "displayName", &row.manager_name);
    insert_object(&mut out, "manager", manager);
    out
}

fn render_indigo(row: &User) -> Map<String, Value> {
    let mut out = Map::new();
    insert_string(&mut out, "affiliation", &row.affiliation);
    if row.service_account {
        out.insert("serviceAccount".into(), true.into());
    }
    if row.end_time_ms != 0 {
        out.insert("endTime".into(), format_timestamp(row.end_time_ms).into());
    }
    if let Some(signed_ms) = aup::signed_ms(row) {
        out.insert("aupSignatureTime".into(), format_timestamp(signed_ms).into());
    }
    let render_linked = |render: fn(&LinkedIdentity) -> Option<Value>| row.linked.iter().filter_map(render).collect();
    insert_list(&mut out, "oidcIds", render_linked(render_oidc_id));
    insert_list(&mut out, "samlIds", render_linked(render_saml_id));
    insert_list(&mut out, "sshKeys", row.ssh_keys.iter().map(render_ssh_key).collect());
    insert_list(&mut out, "certificates", row.certificates.iter().map(render_certificate).collect());
    let render_attribute = |name: &str, value: &str| json!({ "name": name, "value": value });
    let attributes = row.attributes.iter().map(|value| render_attribute(&value.name, &value.value)).collect();
    insert_list(&mut out, "attributes", attributes);
    insert_list(&mut out, "labels", row.labels.iter().map(super::group::render_label).collect());
    // `authorities` is returned only when requested by name, and this placeholder is then replaced with all of the
    // user's roles. If it were returned by default, every user would carry the INDIGO extension just for this
    // attribute.
    insert_list(&mut out, "authorities", render_authorities(&[]));
    out
}

fn render_oidc_id(linked: &LinkedIdentity) -> Option<Value> {
    (linked.kind == LinkedIdentity::OIDC).then(|| json!({ "issuer": linked.issuer, "subject": linked.subject }))
}

fn render_saml_id(linked: &LinkedIdentity) -> Option<Value> {
    let (attribute, value) = (linked.kind != LinkedIdentity::OIDC).then(|| linked.attribute_and_value())?;
    Some(json!({ "idpId": linked.issuer, "attributeId": attribute, "userId": value }))
}

fn render_ssh_key(key: &SshKey) -> Value {
    let mut out = Map::new();
    insert_string(&mut out, "display", &key.label);
    out.insert("primary".into(), key.primary.into());
    insert_string(&mut out, "value", &key.value);
    insert_string(&mut out, "fingerprint", &key.fingerprint);
    out.insert("created".into(), format_timestamp(key.created_ms).into());
    out.insert("lastModified".into(), format_timestamp(key.modified_ms).into());
    out.into()
}

fn render_certificate(certificate: &Certificate) -> Value {
    let mut out = Map::new();
    out.insert("primary".into(), certificate.primary.into());
    insert_string(&mut out, "subjectDn", &certificate.subject);
    insert_string(&mut out, "issuerDn", &certificate.issuer);
    insert_string(&mut out, "pemEncodedCertificate", &certificate.pem);
    insert_string(&mut out, "display", &certificate.label);
    out.insert("created".into(), format_timestamp(certificate.created_ms).into());
    out.insert("lastModified".into(), format_timestamp(certificate.modified_ms).into());
    out.into()
}
