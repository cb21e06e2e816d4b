//! `GET /registration/config`: the configuration of INDIGO IAM's registration form.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::{IamError, PublicCall, Services};
use woad_identity::realms::realm::{FieldRequirement, ProfileField, Realm, RegistrationMode};

#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Config")]
pub(super) struct RegistrationConfigView {
    show_registration_button_in_login_page: bool,
    /// Always false: no external account is required.
    require_external_authentication: bool,
    /// Always false.
    add_nickname_as_attribute: bool,
    fields: RegistrationFields,
    /// Always empty: groups are visible only to members.
    default_groups: [String; 0],
}

#[derive(Debug, Serialize, JsonSchema)]
#[schemars(rename = "Fields")]
struct RegistrationFields {
    name: FieldConfig,
    surname: FieldConfig,
    email: FieldConfig,
    username: FieldConfig,
    notes: FieldConfig,
    affiliation: FieldConfig,
    certificate: FieldConfig,
}

#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Field")]
struct FieldConfig {
    read_only: bool,
    /// MANDATORY, OPTIONAL or HIDDEN.
    field_behaviour: &'static str,
}

impl From<FieldRequirement> for FieldConfig {
    fn from(requirement: FieldRequirement) -> Self {
        let field_behaviour = match requirement {
            FieldRequirement::Mandatory => "MANDATORY",
            FieldRequirement::Optional => "OPTIONAL",
            FieldRequirement::Hidden => "HIDDEN",
        };
        Self { read_only: false, field_behaviour }
    }
}

impl RegistrationConfigView {
    fn from_realm(realm: &Realm) -> Self {
        let profile_fields = realm.profile_fields();
        let affiliation =
            profile_fields.iter().find(|(field, _)| **field == ProfileField::Affiliation).map(|(_, need)| need);
        let mandatory = || FieldRequirement::Mandatory.into();
        Self {
            show_registration_button_in_login_page: realm
                .registration()
                .is_ok_and(|admission| admission != RegistrationMode::Off),
            require_external_authentication: false,
            add_nickname_as_attribute: false,
            fields: RegistrationFields {
                name: mandatory(),
                surname: mandatory(),
                email: mandatory(),
                username: mandatory(),
                notes: profile_fields.notes().into(),
                affiliation: affiliation.unwrap_or(FieldRequirement::Hidden).into(),
                certificate: profile_fields.certificate().into(),
            },
            default_groups: [],
        }
    }
}

pub(super) async fn show(_: Services, call: PublicCall) -> Result<Json<RegistrationConfigView>, IamError> {
    Ok(Json(RegistrationConfigView::from_realm(&call.realm.row)))
}
