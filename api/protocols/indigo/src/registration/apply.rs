//! `POST /registration/create`.

use std::collections::BTreeMap;

use axum::Json;
use schemars::JsonSchema;
use serde::Deserialize;
use woad_enrolment::letter::Fresh;
use woad_enrolment::registration::{ApplyError, NewRegistration, apply};
use woad_http::IamError;
use woad_identity::{DomainError, RequestId, UserId};

use super::view::RegistrationView;
use crate::fields::NewLabel;
use crate::operation::Call;

/// A new registration request. It has no password: the user chooses one through an emailed link after approval.
#[derive(Debug, Deserialize, JsonSchema)]
pub(super) struct NewRequest {
    #[serde(default)]
    username: Option<String>,
    #[serde(default)]
    givenname: Option<String>,
    #[serde(default)]
    familyname: Option<String>,
    #[serde(default)]
    email: Option<String>,
    #[serde(default)]
    notes: Option<String>,
    #[serde(default)]
    birthdate: Option<String>,
    #[serde(default)]
    affiliation: Option<String>,
    /// Labels for the account. They apply only if the caller is an administrator, or a client that may decide on all
    /// registration requests.
    #[serde(default)]
    labels: Option<Vec<NewLabel>>,
}

impl NewRequest {
    fn read(self) -> Result<NewRegistration, IamError> {
        let values = [("birthdate", self.birthdate), ("affiliation", self.affiliation)].into_iter();
        let values = values.filter_map(|(name, value)| Some((name.to_owned(), value?)));
        Ok(NewRegistration {
            user_name: self.username.unwrap_or_default(),
            given_name: self.givenname.unwrap_or_default(),
            family_name: self.familyname.unwrap_or_default(),
            email: self.email.unwrap_or_default(),
            notes: self.notes.unwrap_or_default(),
            values: values.collect::<BTreeMap<_, _>>(),
            labels: self.labels.unwrap_or_default().into_iter().map(NewLabel::checked).collect::<Result<_, _>>()?,
            ..NewRegistration::default()
        })
    }
}

pub(super) async fn create(call: Call<NewRequest>) -> Result<Json<RegistrationView>, IamError> {
    let new = call.sent()?.read()?;
    let (id, person) = (RequestId::from_random(call.services.random()?), UserId::from_random(call.services.random()?));
    let fresh = Fresh::new(call.services.random()?, call.services.random()?);
    let done = call.transact(|tx| {
        let realm = call.realm(tx)?;
        let applied = apply(tx, &realm, &new, id, person, &fresh, &call.caller)?.into_inner();
        Ok(RegistrationView::of(applied.map_err(refused)?)?)
    });
    Ok(Json(done.await?.answer))
}

fn refused(error: ApplyError) -> IamError {
    match error {
        ApplyError::Invalid(_) | ApplyError::Missing(_) => {
            IamError::bad(format!("Invalid registration request: {error}"))
        }
        error => DomainError::from(error).into(),
    }
}
