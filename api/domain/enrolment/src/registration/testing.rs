//! A test realm that accepts registration requests.

use raft_store_core::{StoreError, StoredRecord};
use woad_identity::access::Caller;
use woad_identity::authentication::password_reset_link::{self, InvalidLinkError, LiveLink};
use woad_identity::events::outbox::{self, EmailContent, MessageContent, MessageKind, MessageState};
use woad_identity::lifecycle::registration::{RegistrationRequests, RequestStatus};
use woad_identity::realms::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::users::user::User;
use woad_identity::{RecordKey as _, RequestId, UserId};
use woad_test_realm::vo;

use super::*;
use crate::email::LinkRandomness;
use crate::group_request::testing::Fixture;

/// The email address of Lena, who has no account yet.
pub(crate) const LENA: &str = "lena@example.org";

pub(crate) fn lena_registration() -> NewRegistration {
    NewRegistration {
        user_name: "lena".into(),
        given_name: "Lena".into(),
        family_name: "Holm".into(),
        email: LENA.into(),
        notes: "I work on the pixel detector.".into(),
        ..NewRegistration::default()
    }
}

pub(crate) fn anonymous_caller() -> Caller {
    Caller::anonymous(None, "r1")
}

impl Fixture {
    /// Creates a fixture in which users can register and optionally request `cms`.
    pub(crate) fn with_registration() -> Self {
        let fixture = Self::new();
        let registration = Some("approval".into());
        fixture.update_settings(SettingsPatch {
            registration,
            registration_groups: Some("cms".into()),
            ..SettingsPatch::default()
        });
        fixture
    }

    pub(crate) fn update_settings(&self, settings: SettingsPatch) {
        let patch = RealmPatch { settings, ..RealmPatch::default() };
        self.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    }

    pub(crate) fn new_link(&self) -> LinkRandomness {
        LinkRandomness::new([self.revision().0.to_be_bytes(); 4].concat().try_into().unwrap(), self.random())
    }

    /// Submits a registration request and returns the result with the secret of its link.
    pub(crate) fn submit_registration(
        &self,
        new: &NewRegistration,
        caller: &Caller,
    ) -> Result<(StoredRecord<RegistrationRequests>, LinkRandomness), SubmitRegistrationError> {
        let realm = self.realm_row();
        let randomness = self.new_link();
        let seed = self.revision().0.to_be_bytes();
        let id = RequestId([seed; 2].concat().try_into().unwrap());
        let user = UserId([seed, [7; 8]].concat().try_into().unwrap());
        let result = self.memory_store.run(|tx| submit(tx, &realm, new, id, user, &randomness, caller)).unwrap();
        result.map(|request| (request, randomness))
    }

    pub(crate) fn confirm_registration(
        &self,
        link: &LinkRandomness,
    ) -> Result<StoredRecord<RegistrationRequests>, RegistrationNotFoundError> {
        let realm = self.realm_row();
        let random = self.random();
        self.memory_store.run(|tx| confirm(tx, &realm, &link.token.hash(), random, &anonymous_caller())).unwrap()
    }

    /// Submits and confirms a registration request.
    pub(crate) fn confirmed_applicant(&self, new: &NewRegistration) -> (RequestId, LinkRandomness) {
        let (request, link) = self.submit_registration(new, &anonymous_caller()).unwrap();
        assert_eq!(self.confirm_registration(&link).unwrap().row.status().unwrap(), RequestStatus::Confirmed);
        (request.id(), link)
    }

    pub(crate) fn decide_registration(
        &self,
        id: RequestId,
        decision: &RegistrationDecision,
        caller: &Caller,
    ) -> Result<Result<(StoredRecord<RegistrationRequests>, LinkRandomness), DecideRegistrationError>, StoreError> {
        let realm = self.realm_row();
        let randomness = self.new_link();
        let decided = self.memory_store.run(|tx| decide(tx, &realm, id, decision, &randomness, caller))?;
        Ok(decided.map(|request| (request, randomness)))
    }

    pub(crate) fn approve_registration(
        &self,
        id: RequestId,
        caller: &Caller,
    ) -> Result<(StoredRecord<RegistrationRequests>, LinkRandomness), DecideRegistrationError> {
        self.decide_registration(id, &RegistrationDecision::Approve { labels: Vec::new() }, caller).unwrap()
    }

    pub(crate) fn find_registration(&self, link: &LinkRandomness) -> Option<StoredRecord<RegistrationRequests>> {
        self.memory_store.with_view(|view| find_by_link(view, &vo(), &link.token.hash())).unwrap()
    }

    pub(crate) fn password_link(&self, link: &LinkRandomness) -> Result<LiveLink, InvalidLinkError> {
        self.memory_store.with_view(|view| password_reset_link::validate(view, &vo(), &link.token.hash())).unwrap()
    }

    pub(crate) fn user_named(&self, user_name: &str) -> Option<User> {
        self.read_as_system(|reader| reader.user_by_name(user_name)).map(|user| user.row)
    }

    /// Returns the recipient, kind and text of each queued email, oldest first.
    pub(crate) fn queued_emails(&self) -> Vec<(String, String, String)> {
        let read = self.memory_store.with_view(|view| {
            let queued = outbox::list(view, MessageKind::Mail, &[MessageState::Waiting], 99, &Caller::system())?;
            queued
                .iter()
                .rev()
                .map(|email| outbox::load_entry(view, &email.key, &Caller::system()))
                .collect::<Result<Vec<_>, _>>()
        });
        let entries = read.unwrap().into_iter().flatten();
        let email_text = |content| {
            if let Some(MessageContent::Email(EmailContent { text, .. })) = content { text } else { String::new() }
        };
        entries.map(|email| (email.message.row.to, email.message.row.purpose, email_text(email.content))).collect()
    }
}
