# Pages that use the browser's client certificate.
certificate-sign-in-title = Accedi con un certificato
certificate-sign-in-text = Il Suo browser presenta questo certificato. Con esso accede all’account { $user }.
certificate-sign-in-other = Accedi in altro modo
certificate-link-title = Collega un certificato
certificate-link-text = Il Suo browser presenta questo certificato. Una volta collegato, chi ne possiede la chiave potrà accedere all’account { $user }.
certificate-link-submit = Collega questo certificato
certificate-link-other = Torna all’account
certificate-subject = Intestatario
certificate-issuer = Rilasciato da
certificate-ends = Scadenza

certificate-none = Il Suo browser non ha presentato alcun certificato. Lo installi nel browser, chiuda tutte le finestre e riprovi.
certificate-expired = Questo certificato è scaduto. Usi quello rinnovato.
certificate-revoked = Questo certificato è stato revocato.
certificate-unknown-authority = I certificati di questa autorità non sono accettati qui.
certificate-proxy = Questo è un certificato proxy, che serve ai programmi. Usi qui il Suo certificato personale.
certificate-rejected = Questo certificato non è accettato.
certificate-not-linked = Questo certificato non è collegato a nessun account. Acceda in altro modo e lo colleghi dalla pagina del Suo account.
certificate-inactive = L’account di questo certificato è sospeso o scaduto.
certificate-not-yet = I certificati saranno accettati al termine dell’aggiornamento del servizio.
certificate-taken = Questo certificato è collegato a un altro account.
certificate-too-many = Il Suo account ha già il numero massimo di certificati. Ne rimuova prima uno.
