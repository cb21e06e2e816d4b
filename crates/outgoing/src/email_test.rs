//! Tests sending email to a server that the test starts on the loopback interface.

use std::sync::{Arc, Mutex};

use tokio::io::{AsyncBufReadExt as _, AsyncRead, AsyncWrite, AsyncWriteExt as _, BufReader};
use tokio::net::TcpListener;
use tokio_rustls::TlsAcceptor;

use crate::test_server::Server;
use crate::{
    EmailDeliveryError, OutgoingClient, OutgoingEmail, SmtpClient, SmtpOAuthSettings, SmtpSecret, SmtpSettings,
    SmtpTlsMode, SmtpTokenSource,
};

/// Pairs of a command prefix and its reply. Other commands get 250. The message after `DATA` gets no reply unless there
/// is an entry for `.`.
type ScriptedReplies = &'static [(&'static str, &'static str)];

/// Starts a mail server, and returns a client for it and a transcript of all that the server
/// receives.
async fn start_server(replies: ScriptedReplies) -> (SmtpClient, Arc<Mutex<String>>) {
    start_server_with(replies, None).await
}

async fn start_server_with(replies: ScriptedReplies, secret: Option<SmtpSecret>) -> (SmtpClient, Arc<Mutex<String>>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let settings = SmtpSettings {
        host: "127.0.0.1".to_owned(),
        port: listener.local_addr().unwrap().port(),
        security: SmtpTlsMode::None,
        credentials: secret.map(|secret| ("iam".to_owned(), secret)),
        from: "Example <iam@example.org>".to_owned(),
        ca_file: None,
    };
    let transcript = Arc::new(Mutex::new(String::new()));
    let received = Arc::clone(&transcript);
    tokio::spawn(async move {
        while let Ok((mut stream, _)) = listener.accept().await {
            stream.write_all(b"220 test\r\n").await.unwrap();
            serve(stream, replies, &received).await;
        }
    });
    (SmtpClient::new(settings).unwrap(), transcript)
}

/// Serves commands until the client disconnects or requests TLS. In the latter case, returns the connection.
async fn serve<S: AsyncRead + AsyncWrite + Unpin>(
    stream: S,
    replies: ScriptedReplies,
    received: &Mutex<String>,
) -> Option<S> {
    let mut stream = BufReader::new(stream);
    let mut line = String::new();
    let mut in_message = false;
    while stream.read_line(&mut line).await.unwrap_or(0) > 0 {
        received.lock().unwrap().push_str(&line);
        let reply = replies.iter().find(|(command, _)| line.starts_with(command)).map(|(_, reply)| *reply);
        let reply = match (in_message, line.as_str()) {
            (true, ".\r\n") => reply,
            (true, _) => Some(""),
            (false, "DATA\r\n") => reply.or(Some("354 continue")),
            (false, _) => reply.or(Some("250 fine")),
        };
        in_message = (in_message && line != ".\r\n") || reply == Some("354 continue");
        // If there is no reply, close the connection.
        let reply = reply?;
        if !reply.is_empty() {
            stream.write_all(format!("{reply}\r\n").as_bytes()).await.ok()?;
        }
        if line == "STARTTLS\r\n" {
            return Some(stream.into_inner());
        }
        line.clear();
    }
    None
}

fn test_email(html: &str) -> OutgoingEmail<'_> {
    OutgoingEmail {
        id: "1-2",
        to: "ann@bücher.example",
        subject: "Grüße",
        text: "Hello\n.\nAnn",
        html,
        inline_png: None,
    }
}

async fn send_with_replies(replies: ScriptedReplies) -> Result<String, EmailDeliveryError> {
    start_server(replies).await.0.prepare_delivery(&test_email(""), || ()).await?.deliver().await
}

#[tokio::test]
async fn email_arrives_unchanged() {
    let (server, transcript) = start_server(&[(".", "250 2.0.0 queued")]).await;
    let reply = server.prepare_delivery(&test_email("<p>Hello</p>"), || ()).await.unwrap().deliver().await;
    assert_eq!(reply, Ok("250 2.0.0 queued".to_owned()));
    let transcript = transcript.lock().unwrap().clone();
    for part in [
        "EHLO example.org\r\n",
        "MAIL FROM:<iam@example.org>\r\n",
        "RCPT TO:<ann@xn--bcher-kva.example>\r\n",
        "Message-ID: <1-2@example.org>\r\n",
        "From: Example <iam@example.org>\r\n",
        "Subject: =?utf-8?b?R3LDvMOfZQ==?=\r\n",
        "Auto-Submitted: auto-generated\r\n",
        "Content-Type: text/html; charset=utf-8\r\n",
        "\r\nHello\r\n..\r\nAnn",
    ] {
        assert!(transcript.contains(part), "{part:?} is missing: {transcript}");
    }
}

#[tokio::test]
async fn image_is_attached_to_the_html_alternative() {
    let (server, transcript) = start_server(&[(".", "250 2.0.0 queued")]).await;
    let email = OutgoingEmail { inline_png: Some(("a@b", b"\x89PNG".as_slice())), ..test_email("<img src=cid:a@b>") };
    server.prepare_delivery(&email, || ()).await.unwrap().deliver().await.unwrap();
    let transcript = transcript.lock().unwrap().clone();
    let parts =
        ["multipart/alternative", "text/plain", "multipart/related", "text/html", "Content-ID: <a@b>", "iVBORw=="];
    assert!(parts.map(|part| transcript.find(part).expect(part)).is_sorted(), "{transcript}");
}

#[tokio::test]
async fn each_rejection_indicates_whether_to_retry() {
    let server_error = |text: &str| EmailDeliveryError::ServerUnavailable(text.to_owned());
    let rejection = |text: &str| EmailDeliveryError::Rejected(text.to_owned());
    assert_eq!(send_with_replies(&[("EHLO", "421 busy")]).await, Err(server_error("421 busy")));
    assert_eq!(send_with_replies(&[("MAIL", "550 not you")]).await, Err(server_error("550 not you")));
    assert_eq!(
        send_with_replies(&[("RCPT", "550 5.1.1 unknown user")]).await,
        Err(rejection("550 5.1.1 unknown user"))
    );
    assert_eq!(
        send_with_replies(&[("RCPT", "451 greylisted")]).await,
        Err(EmailDeliveryError::Deferred("451 greylisted".to_owned()))
    );
    let relay_failures: [ScriptedReplies; 2] =
        [&[("RCPT", "554 5.7.1 Relay access denied")], &[(".", "550 5.4.5 limit")]];
    for replies in relay_failures {
        assert_eq!(send_with_replies(replies).await, Err(EmailDeliveryError::RelayFailure(replies[0].1.to_owned())));
    }
    assert_eq!(send_with_replies(&[(".", "554 spam")]).await, Err(rejection("554 spam")));
    assert!(
        matches!(send_with_replies(&[]).await, Err(EmailDeliveryError::Unconfirmed(_))),
        "delivery is unconfirmed if the server receives the email but does not respond"
    );
}

#[tokio::test]
async fn a_failure_counts_against_the_email_once_the_sender_is_accepted() {
    assert!(matches!(send_with_replies(&[("RCPT", "not SMTP")]).await, Err(EmailDeliveryError::Deferred(_))));
    let hanging: [(ScriptedReplies, bool); 2] = [(&[("MAIL", "")], false), (&[("RCPT", "")], true)];
    for (replies, is_email_at_fault) in hanging {
        let (server, received) = start_server(replies).await;
        let skip_timeout = async {
            while !received.lock().unwrap().contains(replies[0].0) {
                tokio::task::yield_now().await;
            }
            tokio::time::pause();
        };
        let template = test_email("");
        let (offered, ()) = tokio::join!(server.prepare_delivery(&template, || ()), skip_timeout);
        tokio::time::resume();
        let kind = if is_email_at_fault { EmailDeliveryError::Deferred } else { EmailDeliveryError::ServerUnavailable };
        assert_eq!(offered.err(), Some(kind("the mail server took longer than 30 s".to_owned())));
    }
}

/// The password is sent only over TLS, and only after the server's certificate has been verified.
#[tokio::test]
async fn credentials_are_sent_only_to_a_verified_server() {
    const OPEN: ScriptedReplies = &[("EHLO", "250-test\r\n250 STARTTLS"), ("STARTTLS", "220 ready")];
    const SECURE: ScriptedReplies =
        &[("EHLO", "250-test\r\n250 AUTH PLAIN"), ("AUTH", "235 welcome"), (".", "250 kept")];
    let self_signed = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
    let key = rustls_pki_types::PrivateKeyDer::Pkcs8(self_signed.signing_key.serialize_der().into());
    let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
    let tls = rustls::ServerConfig::builder_with_provider(provider).with_safe_default_protocol_versions().unwrap();
    let tls = tls.with_no_client_auth().with_single_cert(vec![self_signed.cert.der().clone()], key).unwrap();
    let tls = TlsAcceptor::from(Arc::new(tls));
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(file.path(), self_signed.cert.pem()).unwrap();

    for (security, is_known) in [
        (SmtpTlsMode::Tls, true),
        (SmtpTlsMode::StartTls, true),
        (SmtpTlsMode::Tls, false),
        (SmtpTlsMode::StartTls, false),
    ] {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let settings = SmtpSettings {
            host: "127.0.0.1".to_owned(),
            port: listener.local_addr().unwrap().port(),
            security,
            credentials: Some(("iam".to_owned(), SmtpSecret::Password("s3cret".to_owned().into()))),
            from: "iam@example.org".to_owned(),
            ca_file: is_known.then(|| file.path().to_owned()),
        };
        let tls = tls.clone();
        let transcript = Arc::new(Mutex::new(String::new()));
        let received = Arc::clone(&transcript);
        tokio::spawn(async move {
            let (mut stream, _) = listener.accept().await.unwrap();
            if security == SmtpTlsMode::StartTls {
                stream.write_all(b"220 test\r\n").await.unwrap();
                let Some(open) = serve(stream, OPEN, &Mutex::default()).await else { return };
                stream = open;
            }
            let Ok(mut stream) = tls.accept(stream).await else { return };
            if security == SmtpTlsMode::Tls {
                stream.write_all(b"220 test\r\n").await.unwrap();
            }
            serve(stream, SECURE, &received).await;
        });
        let sent = match SmtpClient::new(settings).unwrap().prepare_delivery(&test_email(""), || ()).await {
            Ok(offered) => offered.deliver().await,
            Err(error) => Err(error),
        };
        let transcript = transcript.lock().unwrap().clone();
        if is_known {
            assert_eq!(sent, Ok("250 kept".to_owned()));
            assert!(transcript.contains("AUTH PLAIN AGlhbQBzM2NyZXQ=\r\n"), "{transcript}");
        } else {
            assert!(matches!(sent, Err(EmailDeliveryError::ServerUnavailable(_))), "{sent:?}");
            assert_eq!(transcript, "", "{security:?}");
        }
    }
}

/// Offering an email does not deliver it.
#[tokio::test]
async fn dropped_offer_sends_nothing() {
    let (server, transcript) = start_server(&[]).await;
    drop(server.prepare_delivery(&test_email(""), || ()).await.unwrap());
    assert!(transcript.lock().unwrap().ends_with("DATA\r\n"));
}

#[test]
fn sender_must_be_an_email_address() {
    let settings = |from: &str| SmtpSettings {
        host: "127.0.0.1".to_owned(),
        port: 25,
        security: SmtpTlsMode::None,
        credentials: None,
        from: from.to_owned(),
        ca_file: None,
    };
    assert!(SmtpClient::new(settings("iam@example.org")).is_ok());
    assert!(SmtpClient::new(settings("Example")).is_err());
}

/// Offers only XOAUTH2 and accepts only the token `good`. Other tokens get a challenge, as at Gmail.
const OAUTH_ONLY: ScriptedReplies = &[
    ("EHLO", "250-test\r\n250 AUTH XOAUTH2"),
    ("AUTH XOAUTH2 dXNlcj1pYW0BYXV0aD1CZWFyZXIgZ29vZAEB", "235 welcome"),
    ("AUTH", "334 e30="),
];

#[tokio::test]
async fn access_token_is_reused_until_it_expires_or_is_rejected() {
    for (refresh_token, grant) in [(None, "client_credentials"), (Some("1//r"), "refresh_token")] {
        let endpoint = Server::start().await;
        let settings = SmtpOAuthSettings {
            token_url: endpoint.url("localhost"),
            client_id: "woad".to_owned(),
            client_secret: "a&b".to_owned().into(),
            scope: Some("smtp".to_owned()),
            refresh_token: refresh_token.map(|token| token.to_owned().into()),
        };
        let client = OutgoingClient::new(["127.0.0.0/8".parse().unwrap()], Some(endpoint.certificate()));
        let secret = SmtpSecret::OAuth(Box::new(SmtpTokenSource::new(settings, client)));
        let (server, _) = start_server_with(OAUTH_ONLY, Some(secret)).await;
        for (status, body, expected, requests) in [
            ("401 No", r#"{"error":"invalid_client"}"#, "401 invalid_client", 1),
            ("200 OK", "<html>", "no access token", 2),
            ("200 OK", r#"{"access_token":"bad","expires_in":3599}"#, "rejected the access token", 3),
            ("200 OK", r#"{"access_token":"good","expires_in":30}"#, "ready", 4),
            ("200 OK", r#"{"access_token":"good","expires_in":3599}"#, "ready", 5),
            ("503 Down", "", "ready", 5),
        ] {
            endpoint.set_response(status, "", body);
            let outcome = match server.prepare_delivery(&test_email(""), || ()).await {
                Ok(_) => "ready".to_owned(),
                Err(EmailDeliveryError::ServerUnavailable(reason)) => reason,
                Err(error) => panic!("{error:?}"),
            };
            assert!(outcome.contains(expected) && endpoint.connections() == requests, "{body}: {outcome}");
        }
        let request = endpoint.last_request();
        assert!(request.contains(&format!("grant_type={grant}&client_id=woad&client_secret=a%26b&scope=smtp")));
        assert_eq!(request.ends_with("&refresh_token=1%2F%2Fr"), refresh_token.is_some());
    }
}

#[tokio::test]
async fn server_without_passwords_is_reported_with_the_remedy() {
    let (server, _) = start_server_with(OAUTH_ONLY, Some(SmtpSecret::Password("s3cret".to_owned().into()))).await;
    let error = server.prepare_delivery(&test_email(""), || ()).await.err().unwrap();
    assert!(error.to_string().contains("mail.oauth_token_url"), "{error}");
}
