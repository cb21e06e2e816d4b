//! The kinds of email.
//!
//! To add one, add an entry to the list below and a template, `email-templates/LANGUAGE/NAME.txt`, for each language. A
//! template's first line is `Subject: …`, followed by an empty line and the body, written as a
//! [template](super::template).

use serde_json::{Map, Value, json};

/// A variable that an email template can use, with an example value.
#[derive(Clone, Debug, PartialEq)]
pub struct TemplateVariable {
    /// The variable's name in the template.
    pub name: &'static str,
    /// An example value.
    pub example: Value,
    /// Whether the variable may be missing, so that the template must test for it with `{% if … %}`.
    pub optional: bool,
}

impl TemplateVariable {
    fn from_pair((name, value): (&'static str, Value)) -> Self {
        let required = name.strip_suffix('?');
        Self { name: required.unwrap_or(name), example: value, optional: required.is_some() }
    }
}

macro_rules! email_kinds {
    ($($(#[doc = $description:tt])+ $kind:ident $name:literal $({ $($value:literal: $sample:expr),+ $(,)? })?,)+) => {
        /// A kind of email.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum EmailKind {
            $($(#[doc = $description])+ $kind,)+
        }

        impl EmailKind {
            /// All kinds, in display order.
            pub const ALL: &[Self] = &[$(Self::$kind),+];

            /// Returns the name used in the outbox, in `woadctl email-template` and for the template files.
            #[must_use]
            pub const fn name(self) -> &'static str {
                match self {
                    $(Self::$kind => $name,)+
                }
            }

            /// Returns a sentence that describes when the email is sent.
            #[must_use]
            pub fn description(self) -> &'static str {
                match self {
                    $(Self::$kind => concat!($($description),+).trim(),)+
                }
            }

            /// Returns the built-in templates by language.
            pub(super) const fn built_in_templates(self) -> [(&'static str, &'static str); 4] {
                match self {
                    $(Self::$kind => [
                        ("en", include_str!(concat!("../../email-templates/en/", $name, ".txt"))),
                        ("de", include_str!(concat!("../../email-templates/de/", $name, ".txt"))),
                        ("fr", include_str!(concat!("../../email-templates/fr/", $name, ".txt"))),
                        ("it", include_str!(concat!("../../email-templates/it/", $name, ".txt"))),
                    ],)+
                }
            }

            /// Returns the variables that the templates can use, besides `organisation` and `name`.
            #[must_use]
            pub fn variables(self) -> Vec<TemplateVariable> {
                let all: Vec<(&'static str, Value)> = match self {
                    $(Self::$kind => vec![$($(($value, json!($sample))),+)?],)+
                };
                all.into_iter().map(TemplateVariable::from_pair).collect()
            }
        }
    };
}

/// An example of a link in an email.
const SAMPLE_LINK: &str = "https://iam.example.org/link/4fT0XqvqL0Yk3cXn1x0m5kB2mV8rQw7sZ9dHjE6uNaA";

// Each doc comment says when the email is sent, and is shown to operators. The variables are those that the sender
// provides, each with an example value that is used to test templates. A name such as `"reason?"` marks an optional
// variable.
email_kinds! {
    /// A password reset was requested on the sign-in page.
    ForgottenPassword "forgotten-password" { "user": "mira", "link": SAMPLE_LINK, "minutes": 60 },
    /// A password reset was requested for a user who signs in at an identity provider and is not allowed a local
    /// password.
    ExternalSignIn "external-sign-in" {
        "user": "mira",
        "provider": "Example University",
        "link": "https://iam.example.org/login",
    },
    /// A password was set or changed.
    PasswordChanged "password-changed" { "user": "mira", "link": "https://iam.example.org/forgotten" },
    /// A user must add their first second factor, and has to open this link first.
    FactorConfirm "factor-confirm" {
        "user": "mira",
        "link": "https://iam.example.org/login/factor/mail/4fT0XqvqL0Yk3cXn1x0m5kB2mV8rQw7sZ9dHjE6uNaA",
        "password_link": "https://iam.example.org/forgotten",
    },
    /// A second factor was added or removed, a recovery code was used, or a passkey may have been copied.
    FactorsChanged "factors-changed" {
        "user": "mira",
        "added": true,
        "removed": false,
        "renewed": false,
        "recovered": false,
        "copied": false,
        "link": "https://iam.example.org/account/security",
        "help?": "help@example.org",
    },
    /// An account was signed in to from a browser that had not been used for it before.
    NewBrowser "new-browser" {
        "user": "mira",
        "time": "2027-03-16 09:28 UTC",
        "browser?": "Firefox, Linux",
        "ip?": "198.51.100.24",
        "link": "https://iam.example.org/account/security",
    },
    /// A user wants to use this email address for their account, and must confirm it.
    EmailConfirm "address-confirm" {
        "link": "https://iam.example.org/account/email/4fT0XqvqL0Yk3cXn1x0m5kB2mV8rQw7sZ9dHjE6uNaA",
        "hours": 24,
    },
    /// An account's email address was changed; sent to the previous address.
    EmailChanged "address-changed" { "user": "mira", "help?": "help@example.org" },
    /// An administrator created an account for a user who has no password yet.
    AccountCreated "account-created" { "user": "mira", "link": SAMPLE_LINK, "days": 7 },
    /// An account was suspended.
    AccountSuspended "account-suspended" { "user": "mira", "help?": "help@example.org" },
    /// A suspended account was resumed.
    AccountResumed "account-restored" { "user": "mira", "link": "https://iam.example.org/account" },
    /// An account was converted to a service account, or back to a user account.
    AccountTypeChanged "account-kind" { "user": "mira", "service": true },
    /// A client was suspended or resumed; sent to its owners and contacts.
    ClientStatusChanged "client-status" { "client": "Data portal", "id": "data-portal", "active": false },
    /// A registration request was submitted with this email address, which must be confirmed.
    RegistrationConfirm "registration-confirm" {
        "link": "https://iam.example.org/register/confirm/4fT0XqvqL0Yk3cXn1x0m5kB2mV8rQw7sZ9dHjE6uNaA",
        "days": 7,
    },
    /// A registration request was submitted with the email address of an existing member.
    RegistrationExistingUser "registration-known" {
        "user": "mira",
        "link": "https://iam.example.org/login",
        "help?": "help@example.org",
    },
    /// A registration request was approved. If there is no link, the confirmation link leads to the page for the first
    /// password. A user who signs in at a provider gets the sign-in page's URL instead.
    RegistrationApproved "registration-approved" {
        "user": "mira",
        "link?": SAMPLE_LINK,
        "sign_in?": "https://iam.example.org/login",
        "days": 7,
    },
    /// A registration request was rejected.
    RegistrationRejected "registration-refused" { "reason?": "Please apply with your institutional email address." },
    /// An applicant appears to be a member already, and is asked whether the account is theirs.
    RegistrationPossibleDuplicate "registration-similar" {
        "link": "https://iam.example.org/register/confirm/4fT0XqvqL0Yk3cXn1x0m5kB2mV8rQw7sZ9dHjE6uNaA",
    },
    /// Registration requests or group membership requests are awaiting a decision; sent to approvers at most once an
    /// hour.
    RequestsWaiting "requests-waiting" {
        "registrations": 2,
        "group_requests": 1,
        "people": ["Mira Vogt", "Bert Lund"],
        "more": 1,
        "link": "https://iam.example.org/requests",
    },
    /// A member's request to join a group was approved.
    GroupApproved "group-approved" {
        "group": "array/pulsars",
        "until?": "2027-01-31",
        "link": "https://iam.example.org/account/groups",
    },
    /// A member's request to join a group was rejected.
    GroupRejected "group-refused" {
        "group": "array/pulsars",
        "reason": "The group is for members of the shift crew.",
        "link": "https://iam.example.org/account/groups",
    },
    /// Group membership requests have been pending for days; sent to approvers at most once a day.
    GroupRequestsReminder "group-requests-old" {
        "count": 3,
        "requests": ["Mira Vogt: array/pulsars", "Bert Lund: array"],
        "more": 1,
        "link": "https://iam.example.org/requests/groups",
    },
    /// A member's group membership expires soon.
    MembershipExpiring "membership-ends" {
        "group": "array/pulsars",
        "until": "2027-01-31",
        "link": "https://iam.example.org/account/groups",
    },
    /// Memberships in a group expire soon; sent to its managers at most once a week.
    GroupMembershipsExpiring "memberships-end" {
        "group": "array/pulsars",
        "count": 3,
        "people": ["Mira Vogt", "Bert Lund"],
        "more": 1,
        "until": "2027-01-31",
        "link": "https://iam.example.org/requests/groups/01890a5d-ac96-774b-bcce-b302099a8057",
    },
    /// The recipient is invited to join.
    Invitation "invitation" {
        "inviter?": "Ines Falk",
        "groups": ["array/pulsars"],
        "link": "https://iam.example.org/invitation/4fT0XqvqL0Yk3cXn1x0m5kB2mV8rQw7sZ9dHjE6uNaA",
        "days": 7,
    },
    /// A member wants to use an invitation that was sent to another address, and the inviter must decide.
    InvitationClaimed "invitation-claimed" {
        "inviter?": "Ines Falk",
        "invited": "bert@example.org",
        "person": "Mira Vogt",
        "address?": "mira@example.org",
        "groups": ["array/pulsars"],
        "link": "https://iam.example.org/requests/invitations",
    },
    /// A member was approved to use an invitation that was sent to another address.
    InvitationApproved "invitation-allowed" { "groups": ["array/pulsars"], "link": "https://iam.example.org/account/groups" },
    /// A user must sign the acceptable use policy because it is new, has changed, or an administrator requires it.
    AupSignatureRequired "rules-to-sign" { "by?": "2027-01-31", "link": "https://iam.example.org/rules" },
    /// A user's signature of the acceptable use policy expires soon or has expired.
    AupSignatureExpiring "rules-signature-ends" { "ends?": "2027-01-31", "link": "https://iam.example.org/rules" },
    /// An account's end time is within two weeks.
    AccountExpiring "account-ends" { "user": "mira", "until": "2027-12-31", "help?": "help@example.org" },
    /// An account's end time has passed, and its grace period has started.
    AccountInGrace "account-in-grace" { "user": "mira", "until": "2028-01-07", "help?": "help@example.org" },
    /// An account has not been used for a long time and will be suspended.
    AccountUnused "account-unused" {
        "user": "mira",
        "days": 400,
        "until": "2028-01-14",
        "help?": "help@example.org",
        "link": "https://iam.example.org/account",
    },
    /// An account has expired because its end time has passed or it was not used.
    AccountExpired "account-ended" { "user": "mira", "unused": false, "kept?": "2028-02-06", "help?": "help@example.org" },
    /// An expired account was removed.
    AccountRemoved "account-removed" { "user": "mira" },
    /// A user requested the deletion of their account; sent to administrators.
    DeletionRequested "deletion-requested" { "link": "https://iam.example.org/requests/deletions" },
    /// An account was deleted at its user's request.
    DeletionApproved "deletion-approved" { "user": "mira" },
    /// A request to delete an account was rejected.
    DeletionRejected "deletion-rejected" { "user": "mira", "reason": "Please hand over your datasets first." },
    /// An administrator started to view a user's own pages.
    AccountViewed "account-viewed" { "user": "mira", "time": "2027-03-16 09:28 UTC", "help?": "help@example.org" },
    /// A certificate was linked to an account or unlinked, if the realm has certificate emails on.
    CertificateChanged "certificate-changed" {
        "user": "mira",
        "linked": true,
        "link": "https://iam.example.org/account/certificates",
    },
    /// A user requested to link a certificate; sent to administrators.
    CertificateRequested "certificate-requested" { "link": "https://iam.example.org/requests/certificates" },
    /// A request to link a certificate was approved or, if there is a reason, rejected.
    CertificateRequestDecided "certificate-decided" { "label": "Transfer robot", "reason?": "This certificate belongs to another group." },
    /// A client has not been used for a long time and will be suspended; sent to its owners and contacts.
    ClientUnused "client-unused" { "client": "Data portal", "id": "data-portal", "days": 200, "until": "2028-01-14" },
    /// An unused client was suspended; sent to its owners and contacts.
    ClientExpired "client-ended" { "client": "Data portal", "id": "data-portal", "kept?": "2028-02-06" },
    /// An event subscription was disabled after days of failures or at its endpoint's request; sent to administrators.
    SubscriptionDisabled "receiver-off" { "receiver": "crm", "answer": "503 Service Unavailable", "link": "https://iam.example.org/access/receivers" },
    /// Many accounts or clients are due to be suspended or removed, and an administrator must approve; sent at most
    /// once a week.
    ExpiriesPendingApproval "ends-waiting" { "people": 300, "all": 1000, "clients": 0, "realm": "vo" },
    /// An administrator tests the delivery and appearance of emails.
    Test "test",
}

impl EmailKind {
    /// Returns the kind with this name.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|kind| kind.name() == name)
    }

    /// Returns the example values as template variables.
    #[must_use]
    pub fn example_values(self) -> Map<String, Value> {
        self.variables().into_iter().map(|variable| (variable.name.to_owned(), variable.example)).collect()
    }

    /// Returns the example values as template variables, with null for the optional ones.
    #[must_use]
    pub fn minimal_example_values(self) -> Map<String, Value> {
        let variables = self.variables().into_iter();
        variables
            .map(|variable| (variable.name.to_owned(), if variable.optional { Value::Null } else { variable.example }))
            .collect()
    }
}
