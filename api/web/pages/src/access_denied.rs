//! The page for a user whom a restricted client does not admit. It offers to request access.

use askama::Template;
use askama::filters::Safe;
use raft_store_core::{AbortError, Read};
use url::form_urlencoded::Serializer;
use woad_enrolment::group_request::list_own;
use woad_identity::access::ClientAccessDenial;
use woad_identity::authentication::csrf;
use woad_identity::authentication::session::LiveSession;
use woad_identity::authentication::sign_in_rule::RuleOutcome;
use woad_identity::clients::client;
use woad_identity::lifecycle::group_request::GroupRequestState;

use crate::client_summary;
use crate::html::message_with_text;
use crate::layout::PageLayout;
use crate::page_request::PageRequest;
use crate::switch_user::SwitchUserForm;

#[derive(Template)]
#[template(path = "access_denied.html")]
pub(crate) struct AccessDeniedPage {
    layout: PageLayout,
    title: Safe<String>,
    csrf: String,
    switch_user: SwitchUserForm,
    /// For each group that gives access, the URL and the text of the link that requests membership.
    request_links: Vec<(String, Safe<String>)>,
    /// A sentence for each such group that the user has already asked to join. These groups have no link.
    pending_notices: Vec<Safe<String>>,
    /// The message of the sign-in rule that denies access.
    rule_message: Option<String>,
    contacts: Option<Safe<String>>,
    /// The code that a device shows; `None` if the request came through the browser.
    user_code: Option<String>,
    /// Whether the application has a page to which the user can return.
    can_return: bool,
}

impl AccessDeniedPage {
    /// Builds the page. `continuation` resumes the request after another user has signed in.
    pub(crate) fn build(
        page_request: &PageRequest,
        read: &dyn Read,
        denial: &ClientAccessDenial,
        session: &LiveSession,
        continuation: &str,
        user_code: Option<&str>,
    ) -> Result<Self, AbortError> {
        let lang = page_request.lang;
        let realm = &page_request.call.realm.key;
        let to_link = |group: &String| {
            let query = Serializer::new(String::new()).append_pair("group", group).finish();
            (format!("/account/groups?{query}#join"), message_with_text(lang, "access-denied-request", "group", group))
        };
        let mut requests = list_own(read, realm, session.user().key.1, &page_request.call.caller(Some(session)))?;
        requests.retain(|request| request.state == GroupRequestState::Pending);
        let (pending, others): (Vec<String>, Vec<String>) =
            client::access_group_names(read, realm, &denial.client.row)?
                .into_iter()
                .filter(|_| denial.rule.is_none())
                .partition(|group| requests.iter().any(|request| request.group_name == *group));
        if let Some(decision) = &denial.rule {
            let (client, ip) = (Some(denial.client.key.1.clone()), page_request.call.context.client_ip());
            page_request.services.record_rule_denial(realm, decision, client, ip);
        }
        let rule = denial.rule.as_ref().filter(|rule| rule.outcome == RuleOutcome::Denied && !rule.message.is_empty());
        let contacts = denial.client.row.contacts.join(", ");
        Ok(Self {
            layout: page_request.layout(read)?,
            title: message_with_text(
                lang,
                "access-denied-client",
                "client",
                client_summary::display_name(&denial.client),
            ),
            csrf: csrf::issue_token(read, realm, session.hash())?,
            switch_user: SwitchUserForm::new(lang, session, continuation.to_owned()),
            request_links: others.iter().map(to_link).collect(),
            pending_notices: pending
                .iter()
                .map(|group| message_with_text(lang, "access-denied-pending", "group", group))
                .collect(),
            rule_message: rule.map(|rule| rule.message.clone()),
            contacts: (!contacts.is_empty())
                .then(|| message_with_text(lang, "consent-contacts", "contacts", &contacts)),
            user_code: user_code.map(str::to_owned),
            can_return: true,
        })
    }

    /// Hides the way back if it leads to the callback of forward authentication, which could only repeat the denial.
    pub(crate) fn with_redirect_uri(self, redirect_uri: Option<&str>) -> Self {
        let is_callback = redirect_uri.is_some_and(|uri| uri.ends_with(client::FORWARD_AUTH_CALLBACK_PATH));
        Self { can_return: !is_callback, ..self }
    }
}
