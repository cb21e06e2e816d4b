# The client form, and the page that shows a new client secret.
client-form-name = Nome
client-form-name-hint = Gli utenti vedono questo nome all’accesso.
client-form-kind = Tipo di applicazione
client-form-web = Applicazione web
client-form-web-hint = Gira su un server e ha un segreto
client-form-browser = Applicazione a pagina singola
client-form-browser-hint = Gira solo nel browser
client-form-desktop = Applicazione nativa
client-form-desktop-hint = Gira su un computer o un telefono
client-form-service = Servizio
client-form-service-hint = Ottiene token per sé, senza utente
client-form-addresses = URI di reindirizzamento
client-form-addresses-hint = Dove tornano gli utenti dopo l’accesso (URL di callback). Uno per riga. Il flusso con codice dispositivo non ne richiede.
client-form-more = Riceve nome e indirizzo email · resta connessa
client-form-more-known = Scope, home page e contatti
client-form-scope = Scope
client-form-scope-hint = Separati da spazi. Lasciare vuoto per gli scope predefiniti.
client-form-home = Home page
client-form-home-hint = Collegata dalla pagina di consenso e dalla pagina iniziale di ogni utente.
client-form-contacts = Contatti
client-form-contacts-hint = Mostrati nella pagina di consenso. Un indirizzo email per riga.

client-form-needs-administrator = Solo un amministratore può fare questa modifica.
client-form-wrong-name = Scriva un nome di al massimo 256 caratteri, senza < e >.
client-form-no-address = Inserire almeno un URI di reindirizzamento.
client-form-wrong-address = “{ $address }” non è un URI di reindirizzamento valido. Usare https:// e nessun #. http è ammesso solo per localhost.
client-form-many-addresses = Scriva al massimo 100 indirizzi.
client-form-wrong-scope = Questo non è un elenco di scope, oppure solo un amministratore può consentirli.
client-form-wrong-home = Scriva un indirizzo che inizia con https://.
client-form-wrong-contacts = Scriva al massimo 100 righe, di al massimo 254 caratteri ciascuna.
client-form-wrong = Non è possibile salvare: { $what }

client-form-secret-once = Copi subito il segreto: viene mostrato solo questa volta.
client-form-id = ID client
client-form-secret = Segreto client
client-form-issuer = URL dell’emittente
client-form-done = Fatto
