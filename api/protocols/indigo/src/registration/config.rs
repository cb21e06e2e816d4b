//! `GET /registration/config`: the configuration of INDIGO IAM's registration form.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::{IamError, PublicCall, Services};
use woad_identity::realm::{Admission, Need, ProfileField, Realm};

#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(super) struct Config {
    show_registration_button_in_login_page: bool,
    /// Always false: no external account is required.
    require_external_authentication: bool,
    /// Always false.
    add_nickname_as_attribute: bool,
    fields: Fields,
    /// Always empty: groups are visible only to members.
    default_groups: [String; 0],
}

#[derive(Debug, Serialize, JsonSchema)]
struct Fields {
    name: Field,
    surname: Field,
    email: Field,
    username: Field,
    notes: Field,
    affiliation: Field,
    certificate: Field,
}

#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
struct Field {
    read_only: bool,
    /// MANDATORY, OPTIONAL or HIDDEN.
    field_behaviour: &'static str,
}

impl From<Need> for Field {
    fn from(need: Need) -> Self {
        let field_behaviour = match need {
            Need::Mandatory => "MANDATORY",
            Need::Optional => "OPTIONAL",
            Need::Hidden => "HIDDEN",
        };
        Self { read_only: false, field_behaviour }
    }
}

impl Config {
    fn of(realm: &Realm) -> Self {
        let asked = realm.profile_fields();
        let affiliation = asked.iter().find(|(field, _)| **field == ProfileField::Affiliation).map(|(_, need)| need);
        let always = || Need::Mandatory.into();
        Self {
            show_registration_button_in_login_page: realm.registration().is_ok_and(|how| how != Admission::Off),
            require_external_authentication: false,
            add_nickname_as_attribute: false,
            fields: Fields {
                name: always(),
                surname: always(),
                email: always(),
                username: always(),
                notes: asked.notes().into(),
                affiliation: affiliation.unwrap_or(Need::Hidden).into(),
                certificate: asked.certificate().into(),
            },
            default_groups: [],
        }
    }
}

pub(super) async fn show(_: Services, call: PublicCall) -> Result<Json<Config>, IamError> {
    Ok(Json(Config::of(&call.realm.row)))
}
