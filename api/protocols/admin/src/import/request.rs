//! Imports pending registration requests and group requests.

use woad_admin_api::import::FormerApplication;
use woad_enrolment::{group_request, registration};
use woad_identity::registration::{GivenValue, RegistrationRequest};
use woad_identity::step::Step as _;
use woad_identity::user::Certificate;
use woad_identity::{RequestId, UserId};

use super::{Carried, Halt, Importing, refused};
use crate::users::{identity, parts};

impl Importing<'_, '_, '_> {
    pub(super) fn application(&mut self, former: &FormerApplication) -> Result<Carried, Halt> {
        let account = former.account.as_deref().map(UserId::parse).transpose().map_err(refused)?;
        let account = account.unwrap_or_else(|| UserId::from_random(self.fresh(true)));
        if self.call.see(self.tx, &self.realm.key)?.user(account)?.is_some() {
            return Err(refused("an existing user already has the ID of the requested account"));
        }
        let certificate = former.certificate.as_ref().map(identity::certificate).transpose()?.map(|new| {
            let names = new.identity.usual();
            let (subject, issuer) = (names.subject.as_str().to_owned(), names.issuer.as_str().to_owned());
            Certificate { subject, issuer, pem: names.pem, ..Certificate::default() }
        });
        let affiliation = GivenValue { field: "affiliation".to_owned(), value: former.affiliation.clone() };
        let row = RegistrationRequest {
            user_name: former.user_name.clone(),
            given_name: former.given.clone(),
            family_name: former.family.clone(),
            email: former.email.clone(),
            notes: former.notes.clone(),
            values: Some(affiliation).filter(|one| !one.value.is_empty()).into_iter().collect(),
            certificate,
            account_elsewhere: former.linked.as_ref().map(identity::account),
            labels: parts(&former.labels),
            account: account.0.to_vec(),
            created_ms: former.created_ms,
            ..RegistrationRequest::default()
        };
        let id = RequestId::from_random(self.fresh(false));
        Carried::unless_there(registration::take_over(self.tx, &self.realm, (id, &row), self.caller).step())
    }

    pub(super) fn group_request(&mut self, person: &str, group: &str, notes: &str) -> Result<Carried, Halt> {
        let (named, id) = ((self.person(person)?, self.group(group)?), RequestId::from_random(self.fresh(false)));
        Carried::unless_there(group_request::take_over(self.tx, &self.realm, named, notes, id, self.caller).step())
    }
}
