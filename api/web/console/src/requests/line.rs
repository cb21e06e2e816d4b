//! A registration, as those who may decide on it see it.

use askama::filters::Safe;
use raft_store_core::{Abort, Read as _, View};
use woad_enrolment::group_request::called;
use woad_enrolment::registration::{Application, Likeness, similar};
use woad_identity::access::{self, Caller, Right};
use woad_identity::registration::RegistrationRequest;
use woad_identity::text::{fold, mailbox};
use woad_identity::user::User;
use woad_identity::{UserId, invitation};

use woad_ui::html::{around, fill, isolated, plain};
use woad_ui::text::Lang;
use woad_ui::visit::Visit;
use woad_ui::{mail_words, moment};

/// How the names of the boxes begin; the id follows.
pub(super) const REQUEST: &str = "request-";

/// See the module's documentation.
pub(super) struct RequestLine {
    pub(super) id: String,
    pub(super) name: String,
    pub(super) email: String,
    /// Whether the address is shown to be theirs.
    pub(super) proved: bool,
    /// How long they wait.
    pub(super) waits: String,
    pub(super) groups: Vec<String>,
    pub(super) notes: String,
    /// Whether a form that is shown again had chosen it.
    pub(super) ticked: bool,
    /// What to know before deciding: who it may be, and what is wrong with the mail.
    pub(super) warnings: Vec<Safe<String>>,
}

/// A member who may be the same person.
pub(super) struct Alike {
    pub(super) id: UserId,
    pub(super) row: User,
    pub(super) why: Vec<Likeness>,
}

/// Whether what people know of somebody who applied holds these words, which are folded.
pub(super) fn holds(row: &RegistrationRequest, words: &str) -> bool {
    [&row.full_name(), &row.user_name, &row.email].into_iter().any(|text| fold::word(text).contains(words))
}

/// The members who may be the same person, as far as the caller may know who is a member.
pub(super) fn alike(
    visit: &Visit,
    view: &View<'_>,
    row: &RegistrationRequest,
    caller: &Caller,
) -> Result<Vec<Alike>, Abort> {
    let realm = &visit.call.realm.key;
    let seen = match access::see(view, realm, caller, Right::FindPeople) {
        Ok(seen) => seen,
        Err(abort) if abort.denial().is_some() => return Ok(Vec::new()),
        Err(abort) => return Err(abort),
    };
    let mut all: Vec<Alike> = Vec::new();
    for (id, why) in similar(view, realm, row)? {
        match all.iter_mut().find(|known| known.id == id) {
            Some(known) => known.why.push(why),
            None => all.extend(seen.user(id)?.map(|person| Alike { id, row: person.row, why: vec![why] })),
        }
    }
    Ok(all)
}

/// "May be Mira Vogt (mvogt): same certificate and similar name."
pub(super) fn alike_words(lang: Lang, one: &Alike) -> Safe<String> {
    let why = one.why.iter().map(|why| {
        lang.text(match why {
            Likeness::Certificate => "requests-alike-certificate",
            Likeness::CertificateName => "requests-alike-certificate-name",
            Likeness::Address => "requests-alike-address",
            Likeness::Name => "requests-alike-name",
        })
    });
    let why = lang.list(&why.collect::<Vec<_>>());
    let name = format!("{} ({})", isolated(&called(&one.row)), isolated(&one.row.user_name));
    fill(lang, "requests-alike", &[("name", name), ("why", plain(&why).0)])
}

/// How somebody was invited who answers an invitation, and yet needs a decision.
pub(super) fn invited(
    visit: &Visit,
    view: &View<'_>,
    row: &RegistrationRequest,
) -> Result<Option<Safe<String>>, Abort> {
    let (lang, Some(id)) = (visit.lang, row.invitation()?) else { return Ok(None) };
    Ok(Some(match invitation::get(view, &visit.call.realm.key, id)? {
        None => plain(&lang.text("requests-invited-gone")),
        Some(found) if mailbox::is_same(&found.row.email, &row.email) => plain(&lang.text("requests-invited-lapsed")),
        Some(found) => around(lang, "requests-invited", "address", &found.row.email),
    }))
}

impl RequestLine {
    pub(super) fn new(visit: &Visit, view: &View<'_>, one: Application, caller: &Caller) -> Result<Self, Abort> {
        let (lang, row) = (visit.lang, one.request.row);
        let mut warnings: Vec<Safe<String>> =
            alike(visit, view, &row, caller)?.iter().map(|one| alike_words(lang, one)).collect();
        warnings.extend(invited(visit, view, &row)?);
        // Whoever has confirmed the address has got the mail, however.
        let lost = one.mail.filter(|mail| !row.proved && mail_words::is_lost(mail));
        warnings.extend(lost.and_then(|mail| mail_words::trouble(lang, &mail)).map(|words| plain(&words)));
        let span = moment::span(lang, view.now().0.saturating_sub(row.created_ms) / 1000);
        Ok(Self {
            id: one.request.key.1.to_string(),
            ticked: visit.call.form.has(&format!("{REQUEST}{}", one.request.key.1)),
            name: row.full_name(),
            proved: row.proved,
            waits: lang.with("requests-waits", "span", span),
            groups: one.groups,
            warnings,
            email: row.email,
            notes: row.notes,
        })
    }
}
