//! Sign-in to a SAML application.

use woad_identity::ClientId;
use woad_identity::authentication::hook::HookAnswers;
use woad_identity::clients::client::{self, ClientPatch, NewClient};
use woad_identity::protocols::saml_idp::{self, PendingSamlRequest};
use woad_test_realm::{client_secret, vo};

use super::{Secret, Stage, World, operator};
use crate::outcome::{StepResult, rejected, require};

const CLIENT_ID: &str = "library";
const METADATA: &str = r#"<EntityDescriptor xmlns="urn:oasis:names:tc:SAML:2.0:metadata"
    entityID="https://library.example">
<SPSSODescriptor protocolSupportEnumeration="urn:oasis:names:tc:SAML:2.0:protocol">
<AssertionConsumerService Binding="urn:oasis:names:tc:SAML:2.0:bindings:HTTP-POST"
    Location="https://library.example/acs" index="0"/>
</SPSSODescriptor></EntityDescriptor>"#;

impl World {
    /// Requests an assertion in a session. The application exists only in a copy of the realm.
    pub(crate) fn request_saml_assertion(&mut self, session: &Secret) -> StepResult {
        let live = self.validate_session(session)?;
        let mut copy = self.fork();
        let id = ClientId::parse(CLIENT_ID).unwrap();
        let fields = ClientPatch {
            client_name: Some(CLIENT_ID.into()),
            saml_metadata: Some(METADATA.into()),
            ..ClientPatch::default()
        };
        let new = NewClient { id: id.clone(), fields, dynamically_registered: false };
        copy.change(|tx, realm| client::create(tx, realm, &new, &client_secret(CLIENT_ID), &operator()))?;

        let url = copy.read(|view| saml_idp::begin_idp_initiated_login(view, &vo(), &id, "")).unwrap();
        let parameters: Vec<_> =
            url::form_urlencoded::parse(url.split_once('?').unwrap().1.as_bytes()).into_owned().collect();
        let (_, state) = parameters.iter().find(|(name, _)| name == "state").unwrap();
        let pending = copy.read(|view| PendingSamlRequest::from_state(view, &vo(), state)).unwrap();
        let code = copy.request_code(session, &parameters)?;
        let assertion = copy.commit(|tx, realm| {
            saml_idp::redeem_code_for_assertion(tx, realm, &pending, &code, &live, &HookAnswers::default())
        })?;
        require(assertion, "such code")?.map_err(rejected)?;
        self.journal.admit(Stage::Authorization, session);
        Ok(())
    }
}
