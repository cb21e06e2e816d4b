//! The texts that the HTML layout adds to an email: its button and its footer.

use super::kind::EmailKind;

/// A text in English, German, French and Italian.
#[derive(Clone, Copy)]
pub(super) struct Phrase([&'static str; 4]);

impl Phrase {
    /// Precedes the recipient's address.
    pub(super) const SENT_TO: Self = Self([
        "This email was sent to",
        "Diese E-Mail ging an",
        "Cet e-mail a été envoyé à",
        "Questa email è stata inviata a",
    ]);
    /// Precedes the support address.
    pub(super) const SUPPORT: Self = Self([
        "Questions? Write to",
        "Fragen? Schreiben Sie an",
        "Des questions\u{202f}? Écrivez à",
        "Domande? Scriva a",
    ]);

    /// Returns the label of the button that opens an email's link.
    pub(super) const fn for_button(kind: EmailKind) -> Self {
        Self(match kind {
            EmailKind::ForgottenPassword
            | EmailKind::PasswordChanged
            | EmailKind::AccountCreated
            | EmailKind::RegistrationApproved => {
                ["Choose a password", "Passwort wählen", "Choisir un mot de passe", "Scegli una password"]
            }
            EmailKind::ExternalSignIn
            | EmailKind::AccountResumed
            | EmailKind::AccountUnused
            | EmailKind::RegistrationExistingUser => ["Sign in", "Anmelden", "Se connecter", "Accedi"],
            EmailKind::FactorsChanged | EmailKind::NewBrowser => {
                ["Secure your account", "Konto schützen", "Sécuriser votre compte", "Proteggi l’account"]
            }
            EmailKind::EmailConfirm | EmailKind::RegistrationConfirm => {
                ["Confirm email address", "E-Mail-Adresse bestätigen", "Confirmer l’adresse", "Conferma l’indirizzo"]
            }
            EmailKind::RequestsWaiting | EmailKind::GroupRequestsReminder | EmailKind::InvitationClaimed => {
                ["Review requests", "Anfragen prüfen", "Examiner les demandes", "Esamina le richieste"]
            }
            EmailKind::GroupApproved
            | EmailKind::GroupRejected
            | EmailKind::MembershipExpiring
            | EmailKind::InvitationApproved => {
                ["View your groups", "Ihre Gruppen ansehen", "Voir vos groupes", "Mostra i gruppi"]
            }
            EmailKind::Invitation => {
                ["Accept invitation", "Einladung annehmen", "Accepter l’invitation", "Accetta l’invito"]
            }
            EmailKind::AupSignatureRequired | EmailKind::AupSignatureExpiring => {
                ["Read and sign", "Lesen und unterschreiben", "Lire et signer", "Leggi e firma"]
            }
            _ => ["Continue", "Weiter", "Continuer", "Continua"],
        })
    }

    /// Returns the text in a language, or `None` for a language that only a realm's own templates cover.
    pub(super) fn translate(self, language: &str) -> Option<&'static str> {
        ["en", "de", "fr", "it"].into_iter().zip(self.0).find_map(|(tag, text)| (tag == language).then_some(text))
    }
}
