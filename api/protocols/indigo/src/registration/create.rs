//! Submits a registration request: `POST /registration/create`.

use std::collections::BTreeMap;

use axum::Json;
use http::StatusCode;
use schemars::JsonSchema;
use serde::Deserialize;
use woad_enrolment::email::LinkRandomness;
use woad_enrolment::registration::{NewRegistration, SubmitRegistrationError, submit};
use woad_http::IamError;
use woad_identity::{DomainError, RequestId, UserId};

use super::view::RegistrationView;
use crate::labels_and_attributes::SetLabelRequest;
use crate::operation::IamCall;

/// A new registration request. It has no password: the user chooses one through an emailed link after approval.
#[derive(Debug, Deserialize, JsonSchema)]
#[schemars(rename = "NewRequest")]
pub(super) struct CreateRegistrationRequest {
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
    labels: Option<Vec<SetLabelRequest>>,
}

impl CreateRegistrationRequest {
    fn into_registration(self) -> Result<NewRegistration, IamError> {
        let values = [("birthdate", self.birthdate), ("affiliation", self.affiliation)].into_iter();
        let values = values.filter_map(|(name, value)| Some((name.to_owned(), value?)));
        Ok(NewRegistration {
            user_name: self.username.unwrap_or_default(),
            given_name: self.givenname.unwrap_or_default(),
            family_name: self.familyname.unwrap_or_default(),
            email: self.email.unwrap_or_default(),
            notes: self.notes.unwrap_or_default(),
            values: values.collect::<BTreeMap<_, _>>(),
            labels: self
                .labels
                .unwrap_or_default()
                .into_iter()
                .map(SetLabelRequest::validate)
                .collect::<Result<_, _>>()?,
            ..NewRegistration::default()
        })
    }
}

pub(super) async fn handle(call: IamCall<CreateRegistrationRequest>) -> Result<Json<RegistrationView>, IamError> {
    let mut new = call.public_body()?.into_registration()?;
    let id = RequestId::from_random(call.services.random()?);
    let user = UserId::from_random(call.services.random()?);
    let fresh = LinkRandomness::new(call.services.random()?, call.services.random()?);
    let mut hooks = call.hook_client();
    loop {
        let result = call.transact(|tx| {
            let realm = call.load_realm(tx)?;
            Ok(match submit(tx, &realm, &new, id, user, &fresh, &call.caller)?.into_inner() {
                Err(SubmitRegistrationError::HooksPending(query)) => Err(query),
                applied => Ok(RegistrationView::from_stored(applied.map_err(map_apply_error)?)?),
            })
        });
        match result.await?.value {
            Ok(view) => return Ok(Json(view)),
            Err(query) => hooks.ask(&query).await.map_err(|rejection| {
                rejection
                    .into_denial()
                    .map_or_else(IamError::Unavailable, |message| IamError::Message(StatusCode::FORBIDDEN, message))
            })?,
        }
        new.hook_answers = hooks.answers().clone();
    }
}

fn map_apply_error(error: SubmitRegistrationError) -> IamError {
    match error {
        SubmitRegistrationError::InvalidField(_) | SubmitRegistrationError::MissingField(_) => {
            IamError::bad_request(format!("Invalid registration request: {error}"))
        }
        error => DomainError::from(error).into(),
    }
}
