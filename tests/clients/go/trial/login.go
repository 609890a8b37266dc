// TLS and SCRAM for the members that are given a CA.

package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"os"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

type login struct{ CA, User, Password string }

func (l login) trust() *tls.Config {
	pem, err := os.ReadFile(l.CA)
	if err != nil {
		panic(err)
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(pem)
	return &tls.Config{RootCAs: roots}
}

func (l login) secureFranz(options []kgo.Opt) []kgo.Opt {
	if l.CA == "" {
		return options
	}
	return append(options, kgo.DialTLSConfig(l.trust()), kgo.SASL(scram.Auth{User: l.User, Pass: l.Password}.AsSha256Mechanism()))
}

func (l login) secureSarama(config *sarama.Config) {
	if l.CA == "" {
		return
	}
	config.Net.TLS.Enable, config.Net.TLS.Config = true, l.trust()
	auth := &config.Net.SASL
	auth.Enable, auth.Mechanism, auth.User, auth.Password = true, sarama.SASLTypeSCRAMSHA256, l.User, l.Password
	auth.SCRAMClientGeneratorFunc = func() sarama.SCRAMClient { return new(scramClient) }
}

// scramClient lends franz-go's SCRAM to sarama, which has none of its own.
type scramClient struct {
	session sasl.Session
	message []byte
	done    bool
}

func (c *scramClient) Begin(user, password, _ string) (err error) {
	c.session, c.message, err = scram.Auth{User: user, Pass: password}.AsSha256Mechanism().Authenticate(context.Background(), "")
	return err
}

func (c *scramClient) Step(challenge string) (_ string, err error) {
	if challenge != "" {
		c.done, c.message, err = c.session.Challenge([]byte(challenge))
	}
	return string(c.message), err
}

func (c *scramClient) Done() bool { return c.done }
