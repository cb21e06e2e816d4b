# Pages that use the browser's client certificate.
certificate-sign-in-title = Mit einem Zertifikat anmelden
certificate-sign-in-text = Ihr Browser zeigt dieses Zertifikat. Es meldet Sie als { $user } an.
certificate-sign-in-other = Anders anmelden
certificate-link-title = Ein Zertifikat verknüpfen
certificate-link-text = Ihr Browser zeigt dieses Zertifikat. Ist es verknüpft, kann sich jeder, der seinen Schlüssel hat, als { $user } anmelden.
certificate-link-submit = Zertifikat verknüpfen
certificate-link-other = Zurück zu Ihrem Konto
certificate-subject = Zertifikat von
certificate-issuer = Ausgestellt von
certificate-ends = Endet am

certificate-none = Ihr Browser hat kein Zertifikat gezeigt. Installieren Sie Ihres im Browser, schließen Sie alle seine Fenster und versuchen Sie es noch einmal.
certificate-expired = Dieses Zertifikat ist abgelaufen. Benutzen Sie das erneuerte.
certificate-revoked = Dieses Zertifikat wurde widerrufen.
certificate-unknown-authority = Zertifikate dieser Stelle werden hier nicht angenommen.
certificate-proxy = Das ist ein Proxy-Zertifikat, und die sind für Programme. Benutzen Sie hier Ihr eigenes Zertifikat.
certificate-rejected = Dieses Zertifikat wird nicht angenommen.
certificate-not-linked = Dieses Zertifikat gehört zu keinem Konto. Melden Sie sich anders an und verknüpfen Sie es auf der Seite Ihres Kontos.
certificate-inactive = Das Konto dieses Zertifikats ist gesperrt oder beendet.
certificate-not-yet = Zertifikate werden angenommen, sobald dieser Dienst fertig aktualisiert ist.
certificate-taken = Dieses Zertifikat gehört zu einem anderen Konto.
certificate-too-many = Ihr Konto hat so viele Zertifikate, wie es haben kann. Entfernen Sie zuerst eines.
