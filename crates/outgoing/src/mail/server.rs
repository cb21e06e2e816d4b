//! The operator's mail server.

use std::error::Error as _;
use std::io;
use std::path::PathBuf;
use std::time::Duration;

use lettre::address::Envelope;
use lettre::message::Mailbox;
use lettre::transport::smtp::Error;
use lettre::transport::smtp::authentication::{Credentials, Mechanism};
use lettre::transport::smtp::client::{AsyncSmtpConnection, Certificate, TlsParameters};
use lettre::transport::smtp::commands::{Data, Mail, Rcpt};
use lettre::transport::smtp::extension::{ClientId, Extension, MailParameter};
use tokio::sync::OnceCell;
use tokio::time::{Instant, timeout, timeout_at};
use zeroize::Zeroizing;

use super::{Letter, MailFault};

/// How long one of the server's addresses may take to answer.
const CONNECT: Duration = Duration::from_secs(5);
/// How long a server may take from the connection until it is ready for a mail.
const OFFER: Duration = Duration::from_secs(30);
/// How long it may take to accept the mail: many look into it first.
const ACCEPT: Duration = Duration::from_secs(120);
/// How long the end of a connection is waited for.
const QUIT: Duration = Duration::from_secs(2);

/// How a connection to a mail server is secured.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Security {
    /// By TLS from the start.
    Tls,
    /// By TLS after `STARTTLS`, without which nothing is sent.
    StartTls,
    /// Not at all.
    None,
}

/// Where a mail server is, and what it wants to know.
pub struct MailSettings {
    /// Its name, which its certificate has.
    pub host: String,
    /// Its port.
    pub port: u16,
    /// See [`Security`].
    pub security: Security,
    /// User and password; `None`: it asks for none.
    pub login: Option<(String, Zeroizing<String>)>,
    /// The sender, as `iam@example.org` or `Example <iam@example.org>`.
    pub from: String,
    /// A file in PEM with authorities that count beside those of this machine.
    pub authorities: Option<PathBuf>,
}

/// The sender is no mail address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("must be a mail address, such as iam@example.org or Example <iam@example.org>")]
pub struct WrongSettings;

/// See the module's documentation. Each mail has a connection of its own.
pub struct MailServer {
    settings: MailSettings,
    from: Mailbox,
    hello: ClientId,
    tls: OnceCell<TlsParameters>,
}

/// A mail that the server is ready for. Dropped, it is not delivered.
pub struct Offered {
    connection: AsyncSmtpConnection,
    message: Vec<u8>,
}

impl MailServer {
    /// Connects to nothing yet.
    ///
    /// # Errors
    /// When the sender is no mail address.
    pub fn new(settings: MailSettings) -> Result<Self, WrongSettings> {
        let from: Mailbox = settings.from.parse().map_err(|_| WrongSettings)?;
        let hello = ClientId::Domain(from.email.domain().to_owned());
        Ok(Self { settings, from, hello, tls: OnceCell::new() })
    }

    /// Asks whether the server takes a mail. If it does, it waits for it then. `on_reached` is called once the server has accepted
    /// the sender: any later delay or failure is specific to this email.
    ///
    /// # Errors
    /// See [`MailFault`]; never [`MailFault::Unanswered`].
    pub async fn offer(&self, letter: &Letter<'_>, on_reached: impl FnOnce()) -> Result<Offered, MailFault> {
        let (message, deadline) = (letter.message(&self.from)?, Instant::now() + OFFER);
        let late = || format!("the mail server took longer than {} s", OFFER.as_secs());
        let begun = timeout_at(deadline, self.begin_transaction(message.envelope())).await;
        let mut connection = begun.map_err(|_| MailFault::Server(late()))??;
        on_reached();
        // The server works, so a failure from here on counts against this email. Otherwise a few recipients at which the server
        // hangs would be retried without backoff, and occupy every connection.
        let name_recipients = async {
            for to in message.envelope().to() {
                connection.command(Rcpt::new(to.clone(), Vec::new())).await?;
            }
            connection.command(Data).await
        };
        timeout_at(deadline, name_recipients).await.map_err(|_| MailFault::Later(late()))?.map_err(of_mail)?;
        Ok(Offered { connection, message: message.formatted() })
    }

    /// Connects and sends `MAIL FROM`.
    async fn begin_transaction(&self, envelope: &Envelope) -> Result<AsyncSmtpConnection, MailFault> {
        let server = |error: Error| MailFault::Server(said(&error));
        let mut connection = self.connect().await?;
        let mut addresses = envelope.from().into_iter().chain(envelope.to());
        let is_ascii = addresses.all(|address| address.user().is_ascii() && address.domain().is_ascii());
        let options = if is_ascii {
            Vec::new()
        } else if connection.server_info().supports_feature(Extension::SmtpUtfEight) {
            vec![MailParameter::SmtpUtfEight]
        } else {
            return Err(MailFault::Refused("the mail server takes no addresses beyond ASCII".to_owned()));
        };
        connection.command(Mail::new(envelope.from().cloned(), options)).await.map_err(server)?;
        Ok(connection)
    }

    async fn connect(&self) -> Result<AsyncSmtpConnection, MailFault> {
        let MailSettings { host, port, security, login, .. } = &self.settings;
        let server = |error: Error| MailFault::Server(said(&error));
        let tls = match security {
            Security::None => None,
            _ => Some(self.tls.get_or_try_init(|| self.tls()).await?.clone()),
        };
        let (at_once, later) = if *security == Security::Tls { (tls, None) } else { (None, tls) };
        let to = (host.as_str(), *port);
        let connection = AsyncSmtpConnection::connect_tokio1(to, Some(CONNECT), &self.hello, at_once, None);
        let mut connection = connection.await.map_err(server)?;
        if let Some(tls) = later {
            connection.starttls(tls, &self.hello).await.map_err(server)?;
        }
        if let Some((user, password)) = login {
            let credentials = Credentials::new(user.clone(), password.as_str().to_owned());
            connection.auth(&[Mechanism::Plain, Mechanism::Login], &credentials).await.map_err(server)?;
        }
        Ok(connection)
    }

    /// Made when it is first needed: this machine's authorities take some memory.
    async fn tls(&self) -> Result<TlsParameters, MailFault> {
        let (host, file) = (self.settings.host.clone(), self.settings.authorities.clone());
        let read = move || {
            let builder = TlsParameters::builder(host);
            let Some(file) = file else { return builder.build().map_err(|error| said(&error)) };
            let failed = |why: String| format!("{}: {why}", file.display());
            let pem = std::fs::read(&file).map_err(|error: io::Error| failed(error.to_string()))?;
            let own = Certificate::from_pem(&pem).map_err(|error| failed(said(&error)))?;
            builder.add_root_certificate(own).build().map_err(|error| failed(said(&error)))
        };
        let built = tokio::task::spawn_blocking(read).await.map_err(|error| MailFault::Server(error.to_string()))?;
        built.map_err(MailFault::Server)
    }
}

impl Offered {
    /// Sends the mail, and returns what the server says once it has it.
    ///
    /// # Errors
    /// See [`MailFault`].
    pub async fn deliver(mut self) -> Result<String, MailFault> {
        let late = || MailFault::Unanswered(format!("the mail server did not answer within {} s", ACCEPT.as_secs()));
        let answer = timeout(ACCEPT, self.connection.message(&self.message)).await.map_err(|_| late())?;
        match answer {
            Ok(answer) => {
                // The mail is delivered, whatever becomes of the connection.
                tokio::spawn(async move { timeout(QUIT, self.connection.quit()).await.map(drop) });
                Ok(format!("{} {}", answer.code(), answer.first_line().unwrap_or_default()))
            }
            Err(error) if error.status().is_none() => Err(MailFault::Unanswered(said(&error))),
            Err(error) => Err(of_mail(error)),
        }
    }
}

/// What a refusal says of the mail itself.
#[expect(clippy::needless_pass_by_value, reason = "for `map_err`")]
fn of_mail(error: Error) -> MailFault {
    let text = said(&error);
    if error.is_permanent() { MailFault::Refused(text) } else { MailFault::Later(text) }
}

/// The server's words, or what went wrong before it said any.
fn said(error: &Error) -> String {
    match (error.status(), error.source()) {
        (Some(code), Some(text)) => format!("{code} {text}"),
        _ => error.to_string(),
    }
}
