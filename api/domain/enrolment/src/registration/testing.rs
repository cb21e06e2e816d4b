//! A test realm that accepts registration requests.

use raft_store_core::{StoreError, Stored};
use woad_identity::access::Caller;
use woad_identity::link::{self, LiveLink, NoLink};
use woad_identity::outbox::{self, Content, Kind, Mail, State};
use woad_identity::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::registration::{RegistrationRequests, RequestStatus};
use woad_identity::user::User;
use woad_identity::{RequestId, UserId};
use woad_test_realm::vo;

use super::*;
use crate::group_request::testing::Scene;
use crate::letter::Fresh;

/// The email address of Lena, who has no account yet.
pub(crate) const LENA: &str = "lena@example.org";

pub(crate) fn lena() -> NewRegistration {
    NewRegistration {
        user_name: "lena".into(),
        given_name: "Lena".into(),
        family_name: "Holm".into(),
        email: LENA.into(),
        notes: "I work on the pixel detector.".into(),
        ..NewRegistration::default()
    }
}

pub(crate) fn stranger() -> Caller {
    Caller::anonymous(None, "r1")
}

impl Scene {
    /// Creates a fixture in which users can register and optionally request `cms`.
    pub(crate) fn with_registration() -> Self {
        let scene = Self::new();
        let registration = Some("approval".into());
        scene.set(SettingsPatch { registration, registration_groups: Some("cms".into()), ..SettingsPatch::default() });
        scene
    }

    pub(crate) fn set(&self, settings: SettingsPatch) {
        let patch = RealmPatch { settings, ..RealmPatch::default() };
        self.decided(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    }

    pub(crate) fn fresh_link(&self) -> Fresh {
        Fresh::new([self.revision().0.to_be_bytes(); 4].concat().try_into().unwrap(), self.random())
    }

    /// Submits a registration request and returns the result with the secret of its link.
    pub(crate) fn applies(
        &self,
        new: &NewRegistration,
        by: &Caller,
    ) -> Result<(Stored<RegistrationRequests>, Fresh), ApplyError> {
        let (realm, fresh, seed) = (self.realm_row(), self.fresh_link(), self.revision().0.to_be_bytes());
        let (id, person) =
            (RequestId([seed; 2].concat().try_into().unwrap()), UserId([seed, [7; 8]].concat().try_into().unwrap()));
        let applied = self.memory.run(|tx| apply(tx, &realm, new, id, person, &fresh, by)).unwrap();
        applied.map(|request| (request, fresh))
    }

    pub(crate) fn confirms(&self, link: &Fresh) -> Result<Stored<RegistrationRequests>, NoSuchRequest> {
        let (realm, random) = (self.realm_row(), self.random());
        self.memory.run(|tx| confirm(tx, &realm, &link.token.hash(), random, &stranger())).unwrap()
    }

    /// Submits and confirms a registration request.
    pub(crate) fn applicant(&self, new: &NewRegistration) -> (RequestId, Fresh) {
        let (request, link) = self.applies(new, &stranger()).unwrap();
        assert_eq!(self.confirms(&link).unwrap().row.status().unwrap(), RequestStatus::Confirmed);
        (request.key.1, link)
    }

    pub(crate) fn decides(
        &self,
        id: RequestId,
        decision: &Decision,
        by: &Caller,
    ) -> Result<Result<(Stored<RegistrationRequests>, Fresh), DecideError>, StoreError> {
        let (realm, fresh) = (self.realm_row(), self.fresh_link());
        let decided = self.memory.run(|tx| decide(tx, &realm, id, decision, &fresh, by))?;
        Ok(decided.map(|request| (request, fresh)))
    }

    pub(crate) fn approves(
        &self,
        id: RequestId,
        by: &Caller,
    ) -> Result<(Stored<RegistrationRequests>, Fresh), DecideError> {
        self.decides(id, &Decision::Approve { labels: Vec::new() }, by).unwrap()
    }

    pub(crate) fn application(&self, link: &Fresh) -> Option<Stored<RegistrationRequests>> {
        self.memory.look(|view| look(view, &vo(), &link.token.hash())).unwrap()
    }

    pub(crate) fn password_link(&self, link: &Fresh) -> Result<LiveLink, NoLink> {
        self.memory.look(|view| link::look(view, &vo(), &link.token.hash())).unwrap()
    }

    pub(crate) fn named(&self, user_name: &str) -> Option<User> {
        self.seen(|seen| seen.user_by_name(user_name)).map(|person| person.row)
    }

    /// Returns the recipient, kind and text of each queued email, oldest first.
    pub(crate) fn letters(&self) -> Vec<(String, String, String)> {
        let read = self.memory.look(|view| {
            let waiting = outbox::list(view, Kind::Mail, &[State::Waiting], 99, &Caller::system())?;
            waiting
                .iter()
                .rev()
                .map(|mail| outbox::show(view, &mail.key, &Caller::system()))
                .collect::<Result<Vec<_>, _>>()
        });
        let shown = read.unwrap().into_iter().flatten();
        let text = |content| if let Some(Content::Mail(Mail { text, .. })) = content { text } else { String::new() };
        shown.map(|mail| (mail.message.row.to, mail.message.row.about, text(mail.content))).collect()
    }
}
