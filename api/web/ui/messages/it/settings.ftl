# Realm settings: appearance, registration, account lifecycle, AUP and email templates.
settings-title = Impostazioni
settings-operator = Deciso dal Suo gestore
settings-saved = Salvato: { $title }.

settings-name = Nome e logo
settings-name-now = In cima a ogni pagina si legge “{ $name }”.
settings-display-name = Come si chiama la Sua organizzazione?
settings-display-name-hint = Questo nome compare in ogni pagina e nelle e-mail.
settings-logo = Logo
settings-logo-file = Immagine
settings-logo-hint = Un file PNG di al massimo 64 KiB. Viene mostrato con un’altezza di 48 pixel.
settings-logo-save = Usa questo logo
settings-logo-remove = Rimuovi il logo
settings-logo-none = Scelga prima un’immagine.
settings-logo-large = Questa immagine è troppo pesante: il massimo è 64 KiB.
settings-logo-side = Questa immagine è troppo larga o troppo alta: il massimo è 2048 pixel.
settings-logo-invalid-png = Questa non è un’immagine PNG. Quasi tutti i programmi sanno salvarne una.
settings-logo-saved = Ora il Suo logo compare in ogni pagina.
settings-logo-removed = Il logo è stato rimosso.

settings-help = Aiuto e privacy
settings-help-now = A chi cerca aiuto viene indicato { $to }.
settings-help-none = Le pagine non dicono ancora dove trovare aiuto.
settings-support-email = Indirizzo e-mail per le domande
settings-support-url = Pagina di aiuto
settings-support-url-hint = Le pagine contengono un link verso di essa. Senza, mostrano l’indirizzo e-mail.
settings-privacy-url = Pagina sulla privacy
settings-privacy-url-hint = Spiega che cosa si fa con i dati delle persone. Tutte le pagine contengono un link verso di essa.

settings-joining = Ingresso
settings-registration = Come si ottiene un account?
settings-registration-off = Su invito
settings-registration-off-hint = Nessuno può richiedere un account. È Lei a invitare o aggiungere le persone.
settings-registration-approval = Su richiesta, con la Sua approvazione
settings-registration-approval-hint = Chiunque può richiedere un account, e qualcuno decide.
settings-registration-open = Basta richiederlo
settings-registration-open-hint = Chi conferma un indirizzo e-mail ottiene un account.
settings-requests-email = Chi va avvisato delle nuove richieste?
settings-requests-email-hint = Un indirizzo e-mail. Senza, vengono avvisati gli amministratori.
settings-registration-groups = Quali gruppi si possono chiedere insieme all’account?
settings-registration-groups-hint = Nomi completi, separati da virgole: cms, cms/analysis. Anche i responsabili di questi gruppi possono decidere.
settings-default-groups = In quali gruppi entra ogni nuova persona?
settings-groups-hint = Nomi completi, separati da virgole: cms, cms/analysis.
settings-no-groups = A uno di questi nomi non corrisponde alcun gruppo.

settings-fields = Dati richiesti
settings-fields-now = Oltre al nome e all’indirizzo e-mail si chiedono: { $fields }.
settings-fields-none = Si chiedono il nome e l’indirizzo e-mail.
settings-need-hidden = Non richiesto
settings-need-optional = Facoltativo
settings-need-mandatory = Obbligatorio
settings-nickname = Soprannome
settings-notes = Motivo della richiesta (solo per le nuove persone)
settings-certificate = Certificato (solo per le nuove persone)
settings-attribute = Un altro campo
settings-attribute-hint = Un nome a Sua scelta, per esempio orcid. Le persone potranno allora compilarlo.
settings-invalid-attribute = Esiste già un campo con questo nome, oppure il nome non è possibile.

settings-own = Che cosa modificano da sé le persone
settings-own-now = Nel proprio profilo ciascuno modifica: { $fields }.
settings-own-none = Nessuno modifica il proprio profilo.
settings-own-name = Nome
settings-own-picture = Foto
settings-own-language = Lingua
settings-own-gender = Genere

settings-emails = E-mail
settings-language = Lingua delle e-mail
settings-language-now = Lingua delle e-mail: { $language }, salvo per chi ne ha scelta un’altra.
settings-language-none = Non è stata scelta alcuna lingua. Non è quindi possibile ricevere una nuova password per e-mail.
settings-email-language = In quale lingua sono le e-mail?
settings-email-language-hint = Chi ha scelto una lingua nel proprio profilo riceve le e-mail in quella.
settings-no-language = Nessuna: niente nuove password per e-mail
settings-emails-change = Cambia la lingua
settings-emails-texts = Che cosa dicono le e-mail
settings-emails-own = testo Suo
settings-email-text = Oggetto e testo
settings-email-text-hint = La prima riga è l’oggetto. Seguono una riga vuota e poi il testo.
settings-email-error = Riga { $line }: { $what }
settings-email-values = Che cosa può contenere il testo
settings-email-preview = Anteprima
settings-email-preview-of = Ecco come appare
settings-email-reset = Torna al testo abituale
settings-email-saved = Da ora questa e-mail ha il Suo testo.
settings-email-is-usual = Questa e-mail ha di nuovo il testo abituale.
settings-email-languages = Lingua di questo messaggio

settings-factor-for = Chi deve avere un secondo fattore
settings-factor-no-users = Nessuno
settings-factor-no-users-hint = Ognuno decide se aggiungerne uno.
settings-factor-administrators = Gli amministratori
settings-factor-administrators-hint = Serve a chi amministra l’organizzazione, le sue persone o le sue applicazioni.
settings-factor-roles = Chiunque abbia un ruolo
settings-factor-roles-hint = Serve a chiunque abbia un ruolo, anche a chi legge o gestisce un gruppo.
settings-factor-all-users = Tutti
settings-factor-all-users-hint = Serve a tutti dal prossimo accesso. I job in corso proseguono.
settings-factor-groups = E i membri di questi gruppi
settings-factor-groups-now = Serve ai membri di alcuni gruppi.
settings-factor-shuts-out = Nessun amministratore ha ancora un secondo fattore. Ne aggiunga prima uno nella pagina del Suo account.
settings-leaving = Uscita
settings-leaving-none = Gli account restano finché qualcuno non li chiude.
settings-membership-now =
    { $days ->
        [one] I nuovi account scadono dopo 1 giorno.
       *[other] I nuovi account scadono dopo { $days } giorni.
    }
settings-unused-now =
    { $days ->
        [one] Chi non accede da 1 giorno riceve un avviso, poi il suo account viene sospeso.
       *[other] Chi non accede da { $days } giorni riceve un avviso, poi il suo account viene sospeso.
    }
settings-removal-now =
    { $days ->
        [one] Gli account scaduti vengono eliminati dopo 1 giorno.
       *[other] Gli account scaduti vengono eliminati dopo { $days } giorni.
    }
settings-membership-days = Dopo quanti giorni scade un nuovo account?
settings-never = Lasci vuoto per mai.
settings-grace-days = Per quanti giorni si può lavorare ancora dopo la scadenza?
settings-grace-days-hint = Un’e-mail avvisa gli interessati. Lasci vuoto per sospendere l’account il giorno stesso.
settings-unused-days = Dopo quanti giorni senza uso viene sospeso un account?
settings-unused-days-hint = Almeno 30. Prima arriva un avviso. Lasci vuoto per mai.
settings-unused-client-days = Dopo quanti giorni senza uso viene sospesa un’applicazione?
settings-removal-days = Dopo quanti giorni viene eliminato un account scaduto?
settings-removal-days-hint = Un’e-mail lo annuncia. Lasci vuoto per mai.
settings-invalid-days = Scriva un numero intero di giorni possibile qui, oppure nulla.
settings-invalid-email = Scriva un indirizzo e-mail.
settings-invalid-url = Scriva l’indirizzo di una pagina: inizia con https://

settings-aup = Regole d’uso
settings-aup-none = Nessuno deve firmare nulla.
settings-aup-due = Tutti firmano entro il giorno { $day }.
settings-aup-look = Come le vedono le persone
settings-aup-history = Modifiche precedenti
settings-aup-text = Che cosa dicono le regole?
settings-aup-url = Oppure dove si trovano?
settings-aup-url-hint = L’indirizzo di una pagina, al posto del testo o insieme a esso.
settings-aup-days = Per quanti giorni vale una firma?
settings-aup-days-hint = Lasci vuoto se vale finché le regole restano le stesse.
settings-aup-renewal = Quando si firma?
settings-aup-usual = Entro due settimane, se il testo o l’indirizzo è cambiato
settings-aup-stay = Non di nuovo: è solo una correzione
settings-aup-by = Entro un giorno che sceglie Lei
settings-aup-immediately = Subito: nessuno prosegue senza firma
settings-aup-last-day = Ultimo giorno per firmare
settings-aup-last-day-hint = Solo se sceglie un giorno. Per esempio 2027-01-31.
settings-aup-nothing = Scriva le regole, o l’indirizzo a cui si trovano.
settings-aup-long = Questo testo è troppo lungo, o contiene caratteri invisibili.
settings-aup-past = Questo giorno è passato.
settings-aup-early = Sarà possibile quando il Suo gestore avrà completato un aggiornamento.
settings-aup-question = Chiedere a tutti di firmare?
settings-aup-asks = Persone che devono firmare entro il giorno { $day }: { $users }. Fino ad allora non cambia nulla.
settings-aup-stops = Persone che non possono proseguire finché non firmano: { $users }.
settings-aup-shorter-question = Chiedere di nuovo le firme più vecchie?
settings-aup-shorter = Da ora le firme valgono { $days } giorni. Chi ha firmato da più tempo dovrà firmare di nuovo entro il giorno { $day }.
settings-aup-shorter-submit = Chiedi di nuovo le firme più vecchie
settings-aup-preview = Ecco che cosa leggeranno:
settings-aup-submit = Chiedi a tutti di firmare
settings-aup-saved = Le regole d’uso sono state salvate.
settings-aup-remove = Rimuovi le regole
settings-aup-remove-question = Rimuovere le regole d’uso?
settings-aup-remove-text = Nessuno dovrà più firmarle. Se in seguito ne scrive di nuove, tutti firmeranno quelle.
settings-aup-removed = Non ci sono più regole d’uso.

settings-signing-in = Accesso
settings-password-now = Le password hanno almeno { $length } caratteri.
settings-session-now = Senza attività la sessione si chiude dopo { $duration }.
settings-clients = Nuove applicazioni
settings-clients-no-users = Solo gli amministratori aggiungono applicazioni.
settings-clients-users = I membri possono aggiungere applicazioni proprie.
settings-clients-anyone = I programmi possono registrarsi da soli.
settings-address = Indirizzo per le applicazioni
settings-voms = VOMS

# Email template names.
settings-template-forgotten-password = Nuova password
settings-template-external-sign-in = L’account non ha una password qui
settings-template-password-changed = La password è stata cambiata
settings-template-factor-confirm = Conferma dell’aggiunta di un secondo fattore
settings-template-factors-changed = I secondi fattori sono cambiati
settings-template-new-browser = Accesso da un nuovo browser
settings-template-address-confirm = Confermare un nuovo indirizzo
settings-template-address-changed = L’indirizzo è stato cambiato
settings-template-account-created = C’è un account per Lei
settings-template-account-suspended = Un account è stato sospeso
settings-template-account-restored = Un account è stato riattivato
settings-template-account-kind = Un account è diventato quello di un programma, o di una persona
settings-template-client-status = Un’applicazione è stata sospesa o riattivata
settings-template-registration-confirm = Confermare l’indirizzo per un account
settings-template-registration-known = Esiste già un account con questo indirizzo
settings-template-registration-approved = Una richiesta di account è stata approvata
settings-template-registration-rejected = Una richiesta di account è stata rifiutata
settings-template-registration-similar = Questo account è già Suo?
settings-template-requests-waiting = Alcune richieste attendono una decisione
settings-template-group-approved = Ingresso in un gruppo
settings-template-group-rejected = Una richiesta di entrare in un gruppo è stata rifiutata
settings-template-group-requests-old = Richieste di entrare in gruppi sono in attesa da giorni
settings-template-membership-ends = L’appartenenza a un gruppo scade presto
settings-template-memberships-end = L’appartenenza di alcuni membri a un gruppo scade presto
settings-template-invitation = Invito
settings-template-invitation-claimed = Qualcuno vuole usare un invito inviato a un altro indirizzo
settings-template-invitation-allowed = Un invito inviato a un altro indirizzo può essere usato
settings-template-aup-to-sign = Firmi le regole d’uso
settings-template-aup-signature-ends = Una firma sotto le regole d’uso scade
settings-template-account-ends = Un account scade presto
settings-template-account-in-grace = Un account è scaduto e funziona ancora per qualche giorno
settings-template-account-unused = Un account non viene usato da molto tempo
settings-template-account-ended = Un account è scaduto
settings-template-account-removed = Un account è stato eliminato
settings-template-deletion-requested = Eliminazione dell’account richiesta
settings-template-deletion-approved = Account eliminato su richiesta
settings-template-deletion-rejected = Richiesta di eliminazione respinta
settings-template-client-unused = Un’applicazione non viene usata da molto tempo
settings-template-client-ended = Un’applicazione è scaduta
settings-template-ends-waiting = Molti account o applicazioni stanno per scadere
settings-passwords = Password
settings-passwords-all-users-now = Chi ha una password può usarla per accedere.
settings-passwords-administrators-now = Solo gli amministratori accedono con una password conservata qui.
settings-passwords-administrators = Password solo per gli amministratori
settings-passwords-administrators-hint = Gli altri accedono tramite un provider, una directory, una passkey o un certificato.
settings-passwords-hidden = Nascondi il modulo della password
settings-passwords-hidden-hint = La pagina di accesso ha un piccolo link sotto i pulsanti dei provider.
settings-passwords-reset = Reimpostazione della password via e-mail
settings-passwords-reset-hint = Richiede un server di posta. Sempre attivo se è impostata una lingua per le e-mail.
settings-template-subscription-off = Un destinatario di eventi è stato disattivato
